// The refusals of plans that would lose a quorum or the connection between hosts.

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/text.h"
#include "tools/deploy/planner/data/data_moves.h"
#include "tools/deploy/planner/data/moved_names.h"
#include "tools/deploy/planner/draft.h"
#include "tools/deploy/planner/intent.h"

namespace herdc::deploy {
namespace {

/// Refuses to update an ensemble that shrinks without --prune. Its gate would block the remaining members,
/// because the others would never leave.
void guard_members(const Deployment::Service& service, Draft& draft) {
  if (!service.is_gated || draft.scope.prune) return;
  const auto changers = hosts_with<ChangeMembers>(draft, service.name);
  auto leaving = hosts_with<RemoveService>(draft, service.name);
  if (!changers.empty()) {
    std::ranges::copy(draft.find<MembersReport>(changers.front(), service.name)->leaving,
                      std::back_inserter(leaving));
  }
  const bool shrinks =
      !std::ranges::all_of(leaving, [&](const auto& host) { return draft.may_remove_from(host); });
  const bool is_changed = !changers.empty() || !hosts_with<UpdateService>(draft, service.name).empty();
  if (shrinks && is_changed) {
    draft.plan.refusals.push_back(
        fmt::format("this deployment removes a member of {}; pass --prune to allow that", service.name));
  }
}

/// Refuses to take a routed service from a host if only drained ones would remain.
void guard_drained_hosts(const Deployment::Service& service, Draft& draft) {
  if (service.routes.empty() || hosts_with<RemoveService>(draft, service.name).empty()) return;
  const auto drained = draft.drained_hosts();
  if (std::ranges::all_of(service.hosts, [&](const auto& host) { return drained.contains(host); })) {
    draft.plan.refusals.push_back(
        artifact::advice("{} would run only on drained hosts; run `herdc undrain {}` first", service.name,
                         service.hosts.front()));
  }
}

/// Refuses to add a host to a virtual IP address without its present hosts. They would not send their
/// advertisements to the new one, so two hosts would hold the address.
void guard_virtual_address(const Deployment::Service& service, Draft& draft) {
  const auto& deployed = draft.record.ledger;
  if (!holds_address(draft.scope.cluster, service) ||
      ledger::find_workload(deployed, service.name) == nullptr) {
    return;
  }
  const auto is_known = [&](const std::string& host) {
    return ledger::runs_on(deployed, service.name, host);
  };
  auto joining = hosts_with<UpdateService>(draft, service.name);
  std::erase_if(joining, is_known);
  if (joining.empty()) return;

  for (const auto& host : service.hosts) {
    if (!is_known(host) || draft.scope.hosts.contains(host)) continue;
    draft.plan.refusals.push_back(
        fmt::format("{0} and {1} could both hold the virtual IP address, because --limit excludes {1}; "
                    "include {1}, or remove it from the proxy's `on` if it is down",
                    joining.front(), host));
  }
}

/// Appends the offer of a restore to a refusal about a host that does not answer.
std::string with_restore_offer(const std::string& refusal, const Draft& draft, const std::string& host) {
  const auto offer = offer_restore(draft.scope.cluster, host);
  return offer.empty() ? refusal : refusal + "\n" + offer;
}

/// Refuses to update a service that waits for a job which has not succeeded, and which --limit excludes.
void guard_excluded_jobs(Draft& draft) {
  const auto changes = [&](const auto& name) { return !hosts_with<UpdateService>(draft, name).empty(); };
  for (const auto* job : excluded_jobs(draft.scope)) {
    const auto* line = draft.find<ServiceReport>(job->hosts.front(), job->name);
    const bool has_succeeded = line != nullptr && line->error.empty() && line->action != Report::Action::run;
    if (!has_succeeded && std::ranges::any_of(waiting_for(draft.scope.cluster, job->name), changes)) {
      const auto& host = job->hosts.front();
      const auto refusal = artifact::advice(
          "job {0} must succeed first, but --limit excludes its host {1}; add that host, or run "
          "`herdc deploy --only {0}` first",
          job->name, host);
      draft.plan.refusals.push_back(line == nullptr ? with_restore_offer(refusal, draft, host) : refusal);
    }
  }
}

/// Refuses to continue without a host, unless it is retired or a restore replaces its data.
void guard_lost_hosts(Draft& draft) {
  const auto& scope = draft.scope;
  const auto excused = presumably_lost_hosts(scope.intent);
  for (const auto& host : scope.absent) {
    const auto was_there = [&](const std::string& volume) { return draft.moved[host].contains(volume); };
    if (std::ranges::none_of(scope.restored_volumes, was_there) && !excused.contains(host) &&
        !scope.cluster.is_retired(host)) {
      const auto refusal = artifact::advice(
          "{0} cannot be reached; list it in `retired`, or pass `--limit {1}`", host, "!" + host);
      draft.refuse(with_restore_offer(refusal, draft, host));
    }
  }
}

/// Refuses to add a host that the firewalls of the hosts outside the scope would block.
void guard_firewalls(Draft& draft) {
  std::vector<std::string> blocked, blocking;
  for (const auto& other : draft.scope.cluster.hosts) {
    const auto* firewall = draft.find<IdentityReport>(other.name);
    if (draft.scope.hosts.contains(other.name) || firewall == nullptr || firewall->admits.empty()) continue;
    auto unknown = draft.scope.hosts;
    for (const auto& name : firewall->admits) unknown.erase(name);
    std::erase_if(unknown, [&](const auto& host) {
      const auto* identity = draft.find<IdentityReport>(host);
      return identity == nullptr || !identity->is_new;
    });
    if (unknown.empty()) continue;
    blocked.assign(unknown.begin(), unknown.end());
    blocking.push_back(other.name);
  }
  if (!blocking.empty()) {
    draft.plan.refusals.push_back(fmt::format(
        "the ports with `allow_from = \"cluster\"` on {0} do not admit {1} yet; add {0} to --limit",
        backend::describe_hosts(blocking), backend::describe_hosts(blocked)));
  }
}

}  // namespace

void guard_services(Draft& draft) {
  for (const auto& service : draft.scope.cluster.services) {
    guard_members(service, draft);
    guard_drained_hosts(service, draft);
    guard_virtual_address(service, draft);
    guard_linked_services(service, draft);
  }
  guard_excluded_jobs(draft);
  guard_lost_hosts(draft);
  guard_firewalls(draft);
}

}  // namespace herdc::deploy
