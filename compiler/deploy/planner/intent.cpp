#include "compiler/deploy/planner/intent.h"

#include <fmt/format.h>

#include <algorithm>

namespace herdc::deploy {
namespace {

/// Omits the name of the volume, so that a rename does not make the block count again.
std::string intent_key(const model::Relocation& relocation) {
  return relocation.text();
}

std::string intent_key(const model::PlanSuppression& suppression) {
  return fmt::format("allow {} in {}: {}", suppression.code, suppression.declaration, suppression.reason);
}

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

Names affected_by(const Deployment& cluster, const model::PlanSuppression& suppression) {
  Names names;
  for (const auto& service : cluster.services) {
    if (std::ranges::count(service.subjects, suppression.declaration) > 0) names.insert(service.name);
  }
  for (const auto& launcher : cluster.launchers) {
    for (const auto& [name, workload] : launcher.workloads) {
      if (std::ranges::count(workload.subjects, suppression.declaration) > 0) names.insert(name);
    }
  }
  return names;
}

}  // namespace

Deployment::Intent pending_intent(const Scope& scope, const Record& record) {
  auto intent = scope.cluster.intent;
  const auto is_used = [&](const auto& statement) {
    return record.used_intent.contains(intent_key(statement));
  };
  std::erase_if(intent.suppressions, [&](const auto& one) { return one.is_expired || is_used(one); });
  std::erase_if(intent.relocations, [&](const auto& one) {
    // --move does nothing if it finds no data, so it must not turn off the guards of a declared move or
    // restore.
    return is_used(one) || scope.restored_volumes.contains(one.volume) ||
           scope.overrides.changeable_volumes.contains(one.volume) ||
           (one.action == model::Relocation::Action::leave && scope.moved_volumes.contains(one.volume));
  });
  return intent;
}

void record_intent(const Deployment& cluster, const Names& completed, bool is_complete, Record& record) {
  Names declared;
  const auto mark = [&](const auto& statement) {
    declared.insert(intent_key(statement));
    if (std::ranges::includes(completed, affected_by(cluster, statement))) {
      record.used_intent.insert(intent_key(statement));
    }
  };
  std::ranges::for_each(cluster.intent.relocations, mark);
  std::ranges::for_each(cluster.intent.suppressions, mark);
  if (is_complete) {
    std::erase_if(record.used_intent, [&](const auto& key) { return !declared.contains(key); });
  }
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
