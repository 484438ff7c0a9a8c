#include "tools/deploy/planner/data/ledger_guards.h"

#include <fmt/format.h>

#include <algorithm>

#include "tools/plan/conflicts.h"
#include "tools/plan/suppressions.h"

namespace herdc::deploy {
namespace {

using ledger::Conflict;
using ledger::Entry;
using ledger::Kind;

bool has_container(const Draft& draft, const std::string& host, const std::string& service) {
  const auto* line = draft.find<ServiceReport>(host, service);
  return line != nullptr && !line->image.empty();
}

/// Returns the hosts on which this deployment creates the first container of a service.
std::vector<std::string> new_hosts_of(const Draft& draft, const std::string& service) {
  auto hosts = hosts_with<UpdateService>(draft, service);
  std::erase_if(hosts, [&](const auto& host) { return has_container(draft, host, service); });
  return hosts;
}

/// Returns whether a host has lost what the record says about a service, as after a reinstallation.
bool is_blank(const Draft& draft, const std::string& host, const std::string& service) {
  const auto* identity = draft.find<IdentityReport>(host);
  return identity != nullptr && identity->record.empty() &&
         std::ranges::count(new_hosts_of(draft, service), host) > 0;
}

/// Adds the data of the containers whose services no record knows, as after a run of their scripts by hand.
void add_unrecorded_data(const Draft& draft, ledger::Ledger& entries) {
  const auto& next = draft.scope.cluster.ledger;
  for (const auto& [host, report] : draft.reports) {
    for (const auto* container : report.all<ContainerReport>()) {
      const std::string& service = container->service;
      if (ledger::find_workload(draft.record.ledger, service) != nullptr || container->volumes.empty()) {
        continue;
      }
      entries.insert({.workload = service, .kind = Kind::host, .host = host});
      if (ledger::runs_on(next, service, host)) continue;  // its script compares the mounts
      for (const auto& volume : container->volumes) {
        const auto* mount = draft.find<MountReport>(host, volume);
        entries.insert({.workload = service,
                        .kind = Kind::data,
                        .subject = mount == nullptr ? volume : mount->target,
                        .host = host,
                        .value = mount == nullptr ? volume : mount->storage,
                        .name = volume});
      }
    }
  }
}

/// Returns the ledger that the hosts have, as far as the record and their reports show.
ledger::Ledger deployed_ledger(const Draft& draft) {
  auto entries = draft.record.ledger;
  add_unrecorded_data(draft, entries);
  // Such a host has no copy that could make up for one that leaves.
  std::erase_if(entries, [&](const Entry& entry) {
    return entry.kind == Kind::host && is_blank(draft, entry.host, entry.workload);
  });
  return entries;
}

/// Returns whether this deployment or an earlier one takes the data to its new place, or it is there already.
bool is_moved(const Entry& data, Draft& draft) {
  if (draft.moved[data.host].contains(data.name)) return true;
  return std::ranges::any_of(draft.scope.intent.relocations, [&](const model::Relocation& relocation) {
    return relocation.action != model::Relocation::Action::leave &&
           relocation.from.contains(data.location()) &&
           std::ranges::all_of(relocation.to, [&](const auto& to) { return draft.is_filled(to); });
  });
}

/// Refuses the conflicts in which a service leaves a host, and names the option that takes its data along.
void refuse_departures(const std::vector<Conflict>& conflicts, Draft& draft) {
  std::map<std::pair<std::string, std::string>, Names> volumes;  // by service and host
  for (const auto& [lost, expected, actual] : conflicts) {
    if (!lost.is_data() || lost.is_on_scheduler()) continue;
    if (ledger::runs_on(draft.scope.cluster.ledger, expected.workload, expected.host)) continue;
    volumes[{expected.workload, lost.host}].insert(lost.name);
  }
  for (const auto& [key, names] : volumes) {
    const auto& [name, host] = key;
    const auto* service = draft.scope.cluster.find_service(name);
    if (service == nullptr) continue;
    if (const auto hosts = new_hosts_of(draft, name); hosts.empty()) {
      draft.guard_data(host, names, fmt::format("{} would continue without its data on {}", name, host));
    } else {
      const auto problem = fmt::format("{} would start on {} without its data on {}", name,
                                       backend::describe_hosts(hosts), host);
      draft.guard_data(host, names, problem, remedy_for(*service));
    }
  }
}

/// Refuses to start a service on a blank host that has had the only copy of its data.
void guard_blank_hosts(const ledger::Ledger& deployed, Draft& draft) {
  const auto& next = draft.scope.cluster.ledger;
  const ledger::Renames renames(deployed, next);
  const auto left = draft.scope.previous_locations(model::Relocation::Action::leave);
  std::map<std::pair<std::string, std::string>, Names> volumes;  // by service and host
  for (const auto& old : deployed) {
    if (!old.is_data() || old.is_on_scheduler() || left.contains(old.location())) continue;
    const auto entry = renames.follow(old);
    const auto* service = draft.scope.cluster.find_service(entry.workload);
    if (service == nullptr || !service->keeps_data || !is_blank(draft, entry.host, service->name)) continue;
    const auto has_copy = [&](const auto& host) { return has_container(draft, host, service->name); };
    if (service->is_gated && std::ranges::any_of(service->hosts, has_copy)) continue;
    if (!is_moved(old, draft)) volumes[{service->name, entry.host}].insert(old.name);
  }
  for (const auto& [key, names] : volumes) {
    const auto& [service, host] = key;
    const auto problem =
        fmt::format("{} would start without its data, because {} is another machine now or was reinstalled",
                    service, host);
    draft.guard_data(host, names, problem, Draft::Remedy::restore);
  }
}

/// Returns the suppressions of the source that an earlier deployment has used.
std::vector<model::PlanSuppression> used_suppressions(const Scope& scope) {
  auto used = scope.cluster.intent.suppressions;
  std::erase_if(used, [&](const model::PlanSuppression& suppression) {
    return std::ranges::count(scope.intent.suppressions, suppression.region,
                              &model::PlanSuppression::region) > 0;
  });
  return used;
}

}  // namespace

void guard_ledger(const Names& deployed, const Target* target, Draft& draft) {
  const auto& scope = draft.scope;
  const auto before = deployed_ledger(draft);
  const auto& after = scope.cluster.ledger;
  auto conflicts = ledger::conflicts(before, after, scope.overrides.changeable_volumes);
  std::erase_if(conflicts, [&](const Conflict& conflict) {
    return !deployed.contains(conflict.expected.workload) ||
           (conflict.lost.is_data() && is_moved(conflict.lost, draft));
  });
  refuse_departures(conflicts, draft);
  guard_blank_hosts(before, draft);
  for (const auto& sentence : ledger::describe_former_destinations(before, after)) {
    draft.plan.notes.push_back(sentence);
  }
  if (target == nullptr) return;

  const diff::LedgerChange change{before, after, target->cluster.model};
  // The planner has refused a declared move that it cannot do, and has given the reason.
  if (!draft.plan.refusals.empty()) diff::drop_declared_moves(change, conflicts);
  DiagnosticSink sink;
  diff::report_conflicts(change, conflicts, sink);
  diff::apply_suppressions(change.model, used_suppressions(scope), 0, sink);
  add_findings(sink, target->compilation, *target, scope.overrides, draft.plan.findings);
}

}  // namespace herdc::deploy
