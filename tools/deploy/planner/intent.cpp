#include "tools/deploy/planner/intent.h"

#include <algorithm>

#include "compiler/model/ledger/conflicts.h"

namespace herdc::deploy {
namespace {

/// Returns the services, apps and jobs that carry out a relocation. Any one on an old host may have to give
/// up data, and any one on a scheduler may have come from an old scheduler.
Names affected_by(const Deployment& cluster, const model::Relocation& relocation) {
  Names names;
  for (const auto& service : cluster.services) {
    const bool may_abandon =
        relocation.action == model::Relocation::Action::leave &&
        std::ranges::any_of(relocation.from, [&](const auto& old) { return service.runs_on(old.host); });
    if (may_abandon || service.volumes.contains(relocation.volume)) names.insert(service.name);
  }
  const bool leaves_scheduler = std::ranges::any_of(cluster.launchers, [&](const auto& launcher) {
    return std::ranges::count(relocation.from, launcher.name, &model::DataLocation::host) > 0;
  });
  for (const auto& launcher : cluster.launchers) {
    for (const auto& [name, workload] : launcher.workloads) {
      const bool may_abandon = leaves_scheduler && !workload.volumes.empty();
      if (may_abandon || (!workload.is_job && workload.volumes.contains(relocation.volume))) {
        names.insert(name);
      }
    }
  }
  return names;
}

/// Returns whether a declared workload has yet to give up a location, as an app whose last mount is dropped.
bool is_still_held(const model::DataLocation& location, const Deployment& cluster, const Updated& updated,
                   const Record& record) {
  return std::ranges::any_of(record.ledger, [&](const ledger::Entry& entry) {
    return entry.is_data() && entry.location() == location && !updated.completed.contains(entry.workload) &&
           ledger::find_workload(cluster.ledger, entry.workload) != nullptr;
  });
}

/// Returns whether each workload to which a suppression applies has been deployed with it.
bool is_used(const model::PlanSuppression& suppression, const ledger::Ledger& next,
             const ledger::Ledger& used) {
  return std::ranges::all_of(next, [&](const ledger::Entry& entry) {
    return entry.kind != ledger::Kind::allow || entry != ledger::allow_entry(entry.workload, suppression) ||
           used.contains(entry);
  });
}

}  // namespace

Deployment::Intent pending_intent(const Scope& scope, const Record& record) {
  auto intent = scope.cluster.intent;
  const auto& next = scope.cluster.ledger;
  const ledger::Renames renames(record.ledger, next);
  ledger::Ledger used;
  for (const auto& entry : record.ledger) used.insert(renames.follow(entry));
  std::erase_if(intent.suppressions,
                [&](const auto& one) { return one.is_expired || is_used(one, next, used); });
  for (auto& relocation : intent.relocations) {
    std::erase_if(relocation.from, [&](const auto& location) {
      return ledger::has_previous(used, ledger::previous_entry(relocation, location));
    });
  }
  std::erase_if(intent.relocations, [&](const auto& one) {
    // --move does nothing if it finds no data, so it must not turn off the guards of a declared move or
    // restore.
    return one.from.empty() || scope.restored_volumes.contains(one.volume) ||
           scope.overrides.changeable_volumes.contains(one.volume) ||
           (one.action == model::Relocation::Action::leave && scope.moved_volumes.contains(one.volume));
  });
  return intent;
}

void record_relocations(const Deployment& cluster, const Updated& updated, Record& record) {
  auto& entries = record.ledger;
  for (const auto& relocation : cluster.intent.relocations) {
    if (!std::ranges::includes(updated.completed, affected_by(cluster, relocation))) continue;
    for (const auto& location : relocation.from) {
      const auto previous = ledger::previous_entry(relocation, location);
      if (ledger::has_previous(entries, previous)) continue;
      if (is_still_held(previous.location(), cluster, updated, record)) continue;
      std::erase_if(entries, [&](const ledger::Entry& entry) {
        const bool is_removed = ledger::find_workload(cluster.ledger, entry.workload) == nullptr;
        return is_removed && entry.is_data() && entry.location() == previous.location();
      });
      entries.insert(previous);
    }
  }
  if (!updated.is_complete) return;
  std::erase_if(entries, [&](const ledger::Entry& entry) {
    return entry.kind == ledger::Kind::previous && !ledger::has_previous(cluster.ledger, entry);
  });
}

Names presumably_lost_hosts(const Deployment::Intent& intent) {
  Names hosts;
  for (const auto& relocation : intent.relocations) {
    if (relocation.action != model::Relocation::Action::restore) continue;
    for (const auto& old : relocation.from) {
      if (std::ranges::count(relocation.to, old.host, &model::DataLocation::host) == 0) {
        hosts.insert(old.host);
      }
    }
  }
  return hosts;
}

}  // namespace herdc::deploy
