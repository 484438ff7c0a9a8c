#include "tools/deploy/planner/data/ledger_guards.h"

#include <fmt/format.h>

#include <algorithm>

#include "tools/deploy/planner/data/data_moves.h"
#include "tools/deploy/planner/data/local_backups.h"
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

/// Returns whether a host lacks what the record says about a service: it was reinstalled, or its name has
/// passed to another machine. A machine that is taken over under a new name still has its containers.
bool is_blank(const Draft& draft, const std::string& host, const std::string& service) {
  const auto* identity = draft.find<IdentityReport>(host);
  if (identity == nullptr) return false;
  const auto* declared = draft.scope.cluster.find_service(service);
  const bool is_taken_over =
      identity->action == Report::Action::take_over && declared != nullptr && !declared->job;
  return (identity->record.empty() || is_taken_over) &&
         std::ranges::count(new_hosts_of(draft, service), host) > 0;
}

/// Returns whether this deployment starts a service on a host where it is not running.
bool is_starting(const Draft& draft, const std::string& name) {
  const auto* service = draft.scope.cluster.find_service(name);
  if (service == nullptr || service->job) return false;
  return std::ranges::any_of(hosts_with<UpdateService>(draft, name), [&](const auto& host) {
    const auto* line = draft.find<ServiceReport>(host, name);
    return line == nullptr || !line->running;
  });
}

/// Returns `data` as that of the deployed service which starts with its volume, if only the scripts have
/// known the name of its own service.
Entry with_declared_owner(Entry data, const Draft& draft) {
  const auto &recorded = draft.record.ledger, &next = draft.scope.cluster.ledger;
  if (ledger::find_workload(recorded, data.workload) != nullptr ||
      ledger::find_workload(next, data.workload) != nullptr) {
    return data;
  }
  const auto mount = std::ranges::find_if(next, [&](const Entry& one) {
    return one.kind == Kind::data && one.name == data.name &&
           ledger::find_workload(recorded, one.workload) != nullptr && is_starting(draft, one.workload);
  });
  if (mount != next.end()) {
    data.workload = mount->workload;
    data.subject = mount->subject;
  }
  return data;
}

/// Returns whether a deployment has left data behind, and its service keeps running without it. The records
/// of an earlier herdc have no other trace of the containers that were not pruned.
bool stays_behind(const Entry& data, const Draft& draft) {
  const auto leave =
      ledger::previous_entry({data.name, model::Relocation::Action::leave, {}}, data.location());
  return ledger::has_previous(draft.record.ledger, leave) && !is_starting(draft, data.workload);
}

/// Returns the entries of the containers with data whose services the record does not have on that host, as
/// after a run of their scripts by hand, or a swap of two addresses.
ledger::Ledger unrecorded_entries(const Draft& draft) {
  const auto& next = draft.scope.cluster.ledger;
  const ledger::Renames renames(draft.record.ledger, next);
  std::map<std::string, std::string> former_names;
  for (const auto& [former, now] : renames.hosts()) former_names[now] = former;

  ledger::Ledger entries;
  for (const auto& [host, report] : draft.reports) {
    const auto& recorded_name = former_names.contains(host) ? former_names.at(host) : host;
    for (const auto* container : report.all<ContainerReport>()) {
      const std::string& service = container->service;
      if (container->volumes.empty() || draft.record.places(service, recorded_name)) continue;
      entries.insert({.workload = service, .kind = Kind::host, .host = host});
      if (ledger::runs_on(next, service, host)) continue;  // its script compares the mounts
      for (const auto& volume : container->volumes) {
        const auto* mount = draft.find<MountReport>(host, volume);
        const auto data = with_declared_owner({.workload = service,
                                               .kind = Kind::data,
                                               .subject = mount == nullptr ? volume : mount->target,
                                               .host = host,
                                               .value = mount == nullptr ? volume : mount->storage,
                                               .name = volume},
                                              draft);
        if (!stays_behind(data, draft)) entries.insert(data);
      }
    }
  }
  return entries;
}

/// Returns the ledger that the hosts have, as far as the record and their reports show.
ledger::Ledger deployed_ledger(const Draft& draft) {
  const auto unrecorded = unrecorded_entries(draft);
  auto entries = draft.record.ledger;
  // A blank host has no copy that could make up for one that leaves. Its data is lost, unless it turns up
  // on another host.
  std::erase_if(entries, [&](const Entry& entry) {
    const bool has_turned_up =
        entry.is_data() && std::ranges::count(ledger::entries_of(unrecorded, entry.workload, Kind::data),
                                              entry.name, &Entry::name) > 0;
    return (entry.kind == Kind::host || has_turned_up) && is_blank(draft, entry.host, entry.workload);
  });
  entries.insert(unrecorded.begin(), unrecorded.end());
  return entries;
}

/// Returns whether only its host says that there is such data, although a record exists.
bool is_only_reported(const Entry& data, const Draft& draft) {
  const auto& record = draft.record;
  const auto is_same = [&](const Entry& one) {
    return one.is_data() && one.name == data.name && one.location() == data.location();
  };
  return record.serial > 0 && !record.is_remembered && std::ranges::none_of(record.ledger, is_same);
}

/// Returns whether data has another copy, which a deployment has recorded, where its service is to run.
bool has_recorded_rival(const Conflict& conflict, const ledger::Ledger& deployed, const Draft& draft) {
  return conflict.actual != nullptr && deployed.contains(*conflict.actual) &&
         is_only_reported(conflict.lost, draft);
}

/// Returns what the user has to do instead of declaring a move, for the data that cannot move yet.
std::map<model::DataLocation, std::string> find_obstacles(const std::vector<Conflict>& conflicts,
                                                          const ledger::Ledger& deployed,
                                                          const Draft& draft) {
  std::map<model::DataLocation, std::string> obstacles;
  for (const auto& conflict : conflicts) {
    const auto& [lost, expected, actual] = conflict;
    if (!lost.is_data() || lost.is_on_scheduler() || actual == nullptr) continue;
    const auto* identity = draft.find<IdentityReport>(lost.host);
    // If the service runs on its recorded copy, nothing suggests that the other one is newer.
    if (has_recorded_rival(conflict, deployed, draft) && is_starting(draft, expected.workload)) {
      const model::Relocation leave{actual->name, model::Relocation::Action::leave, {actual->location()}};
      obstacles[lost.location()] = fmt::format(
          "`{0}` was started on {1} without a deployment, so its data there may be the newest; to keep that, "
          "let it run on {1} with its data in `{2}`, and add `{3}` to volume `{4}`",
          expected.workload, lost.host, lost.value, leave.text(), actual->name);
    } else if (!deployed.contains(*actual) && draft.scope.hosts.contains(lost.host) && identity != nullptr &&
               !identity->record.empty() &&
               draft.find<ContainerReport>(lost.host, lost.workload) == nullptr &&
               users_of(draft, lost.host, {lost.value}).empty()) {
      obstacles[lost.location()] = fmt::format(
          "to take the data along, first deploy `{}` to {} with its data in `{}` again, because a move needs "
          "its container; then repeat this change",
          expected.workload, lost.host, lost.value);
    }
  }
  return obstacles;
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
void refuse_departures(const std::vector<Conflict>& conflicts, const ledger::Ledger& deployed, Draft& draft) {
  std::map<std::pair<std::string, std::string>, Names> volumes;           // by service and host
  std::map<std::pair<std::string, std::string>, Draft::Remedy> remedies;  // where `--move` would be refused
  for (const auto& conflict : conflicts) {
    const auto& [lost, expected, actual] = conflict;
    if (!lost.is_data() || lost.is_on_scheduler()) continue;
    if (ledger::runs_on(draft.scope.cluster.ledger, expected.workload, expected.host)) continue;
    volumes[{expected.workload, lost.host}].insert(lost.name);
    if (!is_only_reported(lost, draft)) continue;
    remedies[{expected.workload, lost.host}] =
        has_recorded_rival(conflict, deployed, draft) ? Draft::Remedy::none : Draft::Remedy::declared_move;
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
      const bool is_restricted = remedies.contains(key) && remedy_for(*service) == Draft::Remedy::move;
      draft.guard_data(host, names, problem, is_restricted ? remedies.at(key) : remedy_for(*service));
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
    if (draft.scope.overrides.empty_volumes.contains({entry.host, old.name})) continue;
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
  refuse_departures(conflicts, before, draft);
  guard_blank_hosts(before, draft);
  // The first advice for a conflict is a move, which would take the backups along.
  if (conflicts.empty()) guard_local_backups(deployed, draft);
  for (const auto& sentence : ledger::describe_former_destinations(before, after)) {
    draft.plan.notes.push_back(sentence);
  }
  if (target == nullptr) return;

  const diff::LedgerChange change{before, after, target->cluster.model,
                                  find_obstacles(conflicts, before, draft)};
  // The planner has refused a declared move that it cannot do, and has given the reason.
  if (!draft.plan.refusals.empty()) diff::drop_declared_moves(change, conflicts);
  DiagnosticSink sink;
  diff::report_conflicts(change, conflicts, sink);
  diff::apply_suppressions(change.model, used_suppressions(scope), 0, sink);
  add_findings(sink, target->compilation, *target, scope.overrides, draft.plan.findings);
}

}  // namespace herdc::deploy
