// The refusals of plans that would lose data, a quorum or the connection between hosts.

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "compiler/deploy/planner/data/data_moves.h"
#include "compiler/deploy/planner/data/moved_names.h"
#include "compiler/deploy/planner/draft.h"
#include "compiler/deploy/planner/intent.h"
#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/text.h"

namespace herdc::deploy {
namespace {

/// Returns the hosts of the steps of one type and name.
template <class Type>
std::vector<std::string> hosts_with(const Draft& draft, const std::string& name) {
  std::vector<std::string> hosts;
  for (const auto& step : draft.steps) {
    if (step.is<Type>() && step.name() == name) hosts.push_back(step.host);
  }
  return hosts;
}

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

/// Returns the volumes with data that the containers of a service write to on a host.
Names reported_volumes(const Draft& draft, const std::string& host, const std::string& service) {
  Names volumes;
  for (const auto* container : draft.reports.at(host).all<ContainerReport>()) {
    if (container->service == service) volumes.insert(container->volumes.begin(), container->volumes.end());
  }
  return volumes;
}

/// Returns where a service has written data so far. The record also covers the hosts that have left the
/// source, and the reports those that only Ansible has deployed.
Record::VolumesByHost locate_data(const Deployment::Service& service, const Draft& draft) {
  Record::VolumesByHost data;
  // A service that is no longer declared may have been renamed to this one.
  const auto add = [&](const std::string& name, const std::string& host, const auto& volumes) {
    for (const auto& volume : volumes) {
      if (name == service.name ||
          (service.volumes.contains(volume) && draft.scope.cluster.find_service(name) == nullptr)) {
        data[host].insert(volume);
      }
    }
  };
  for (const auto& [name, by_host] : draft.record.data) {
    for (const auto& [host, volumes] : by_host) add(name, host, volumes);
  }
  for (const auto& [host, report] : draft.reports) {
    if (service.runs_on(host)) continue;
    for (const auto* container : report.all<ContainerReport>()) {
      add(container->service, host, container->volumes);
    }
  }
  return data;
}

/// Returns `volumes` without those whose data on `host` is not needed according to `intent`: it is left
/// behind, or it has survived in the place where it was to be restored.
Names without_declared(Names volumes, const std::string& host, const Deployment::Intent& intent,
                       const Draft& draft) {
  for (const auto& relocation : intent.relocations) {
    for (const auto& old : relocation.from) {
      const bool has_survived = relocation.to.contains(old) && draft.is_filled(old);
      if (old.host != host || (relocation.action != model::Relocation::Action::leave && !has_survived)) {
        continue;
      }
      // Without a container, the path is unknown here. HERD7036 compares it with the deployed source.
      std::erase_if(volumes, [&](const auto& volume) {
        const auto* mount = draft.find<MountReport>(host, volume);
        return mount == nullptr ? volume == relocation.volume : mount->storage == old.storage;
      });
    }
  }
  return volumes;
}

/// Refuses to start a service on a host that does not have the data which the service has written so far.
void guard_new_hosts(const Deployment::Service& service, Draft& draft) {
  const auto has_container = [&](const std::string& host) {
    const auto* line = draft.find<ServiceReport>(host, service.name);
    return line != nullptr && !line->image.empty();
  };
  auto new_hosts = hosts_with<UpdateService>(draft, service.name);
  std::erase_if(new_hosts, has_container);
  if (new_hosts.empty()) return;

  const auto data = locate_data(service, draft);
  const bool leaves_a_host =
      std::ranges::any_of(data, [&](const auto& one) { return !service.runs_on(one.first); });
  // While the service leaves a host, one that --limit excludes may be new too.
  const auto has_copy = [&](const std::string& host) {
    return std::ranges::count(new_hosts, host) == 0 &&
           (!leaves_a_host || has_container(host) || data.contains(host));
  };
  if ((service.is_replicated || service.is_gated) && std::ranges::any_of(service.hosts, has_copy)) return;

  for (const auto& [host, all_volumes] : data) {
    const auto volumes = without_declared(all_volumes, host, draft.scope.intent, draft);
    const auto* identity = draft.find<IdentityReport>(host);
    if (!service.runs_on(host)) {
      draft.guard_data(host, volumes,
                       fmt::format("{} would start on {} without its data on {}", service.name,
                                   backend::describe_hosts(new_hosts), host),
                       remedy_for(service));
    } else if (std::ranges::count(new_hosts, host) > 0 && identity != nullptr && identity->record.empty()) {
      draft.guard_data(
          host, volumes,
          fmt::format("{} would start without its data, because {} is another machine now or was reinstalled",
                      service.name, host),
          Draft::Remedy::restore);
    }
  }
}

/// Refuses to remove an instance whose data the remaining instances do not have.
void guard_former_hosts(const Deployment::Service& service, Draft& draft) {
  if (!service.keeps_data || service.is_gated) return;
  for (const auto& host : hosts_with<RemoveService>(draft, service.name)) {
    if (draft.may_remove_from(host)) {
      // A block that has been used counts too, because --prune may follow in a later deployment.
      const auto volumes = reported_volumes(draft, host, service.name);
      draft.guard_data(host, without_declared(volumes, host, draft.scope.cluster.intent, draft),
                       fmt::format("{} would continue without its data on {}", service.name, host));
    }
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
  const auto deployed = draft.record.placements.find(service.name);
  if (!holds_address(draft.scope.cluster, service) || deployed == draft.record.placements.end()) return;
  const auto is_known = [&](const std::string& host) { return deployed->second.contains(host); };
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
    const auto refusals = draft.plan.refusals.size();
    guard_new_hosts(service, draft);
    if (draft.plan.refusals.size() == refusals) guard_former_hosts(service, draft);  // one refusal per cause
    guard_drained_hosts(service, draft);
    guard_virtual_address(service, draft);
    guard_linked_services(service, draft);
  }
  guard_excluded_jobs(draft);
  guard_lost_hosts(draft);
  guard_firewalls(draft);
}

}  // namespace herdc::deploy
