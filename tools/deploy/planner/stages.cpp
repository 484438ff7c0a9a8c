// The order of the steps: their stages, and the batches within a stage.

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "compiler/support/base/assert.h"
#include "compiler/support/base/numbered_name.h"
#include "compiler/support/base/text.h"
#include "tools/deploy/planner/data/data_moves.h"
#include "tools/deploy/planner/draft.h"
#include "tools/deploy/planner/routes/handovers.h"

namespace herdc::deploy {
namespace {

/// The parts of a deployment, in order. Each has one stage per service or scheduler. Handovers may reorder
/// the stages from `deleted_services` to `monitoring`.
enum class Phase {
  outdated_copies,  ///< a host that was lost must not serve any longer
  hosts,
  first_copies,      ///< of all moves, before one of them stops a service
  former_addresses,  ///< before the other holders of a virtual IP address stop talking to one that leaves
  deleted_services,  ///< first, because a successor may need their memory
  services,
  agents,
  launches,
  proxies,        ///< their new routes may need the new services and apps
  monitoring,     ///< no request waits for it
  late_jobs,      ///< first backups, and the jobs that would prolong the outage of a move or a repair
  drained_hosts,  ///< a new proxy does not know them yet
  former_hosts,   ///< of routed services, once the new hosts have the traffic
  former_apps,    ///< once the proxies no longer use them
  agent_pruning,  ///< until the apps have stopped, they may need their secrets and permissions
  retired_agents,
  retired_services,  ///< in reverse start order
  old_copies,
  retirement,
  revocation,          ///< until a host is retired, it may need the tunnel
  adopted_containers,  ///< they are the way back until everything else has succeeded
  cleanup,
};

/// Identifies and orders the stages: by phase, by position in the start or launch order, and then by name.
/// A negated position reverses the order.
using StageKey = std::tuple<Phase, std::ptrdiff_t, std::string>;

/// Returns whether `name`, which is not declared, is what a replica of a routed service would be called.
bool is_former_replica(const Deployment& cluster, const std::string& name) {
  const auto stem = strip_trailing_digits(name);
  const auto* service =
      stem.ends_with('-') ? cluster.find_service(std::string(stem.substr(0, stem.size() - 1))) : nullptr;
  return service != nullptr && !service->routes.empty();
}

StageKey service_stage(const Deployment& cluster, Phase phase, const Deployment::Service* service) {
  return {phase, service - cluster.services.data(), ""};
}

StageKey removal_stage(const Deployment& cluster, const RemoveService& removal, const Step& step) {
  const auto* service = removal.declared;
  // A gated service leaves in the stage of its update, where the gate decides the order.
  if (cluster.is_retired(step.host) && (service == nullptr || !service->is_gated)) {
    return {Phase::retired_services, service == nullptr ? 1 : -(service - cluster.services.data()),
            removal.name};
  }
  const bool is_postponed = step.handover != HandoverRole::none;
  if (service == nullptr) {
    return {is_postponed || is_former_replica(cluster, removal.name) ? Phase::former_hosts
                                                                     : Phase::deleted_services,
            0, removal.name};
  }
  const bool leaves_with_update = service->is_gated || (service->routes.empty() && !is_postponed);
  return service_stage(cluster, leaves_with_update ? Phase::services : Phase::former_hosts, service);
}

StageKey stage_of(const Deployment& cluster, const Step& step) {
  const auto position = [&](const Deployment::Launcher* launcher) {
    return launcher - cluster.launchers.data();
  };
  const Overloaded stage{
      [&](const UpdateService& update) {
        if (update.service->is_monitoring) return service_stage(cluster, Phase::monitoring, update.service);
        const bool is_running_proxy = update.service->is_proxy && !update.is_urgent;
        return service_stage(cluster, is_running_proxy ? Phase::proxies : Phase::services, update.service);
      },
      [&](const ChangeMembers& change) { return service_stage(cluster, Phase::services, change.service); },
      [&](const RemoveService& removal) { return removal_stage(cluster, removal, step); },
      [](const StopService& stop) { return StageKey{Phase::deleted_services, 1, stop.name}; },
      [&](const ConfirmRoutes& confirmation) {
        return StageKey{Phase::proxies, confirmation.proxy - cluster.services.data(), "confirm"};
      },
      [&](const ExcludeHosts& exclusion) {
        const bool stays = exclusion.proxy->runs_on(step.host);
        return service_stage(cluster, stays ? Phase::drained_hosts : Phase::former_addresses,
                             exclusion.proxy);
      },
      [](const ProvisionAgent& agent) { return StageKey{Phase::agents, 0, agent.pool}; },
      [](const PruneAgent& agent) { return StageKey{Phase::agent_pruning, 0, agent.pool}; },
      [&](const Launch& launch) { return StageKey{Phase::launches, position(launch.launcher), ""}; },
      // In reverse order, because a scheduler may be an app of an earlier one.
      [&](const StopWorkloads& stop) { return StageKey{Phase::former_apps, -position(stop.launcher), ""}; },
      [&](const MarkAgent& mark) { return StageKey{Phase::retired_agents, position(mark.launcher), ""}; },
      [&](const AwaitApps& wait) { return StageKey{Phase::retired_agents, position(wait.launcher), "wait"}; },
      [&](const FenceData& fence) {
        return StageKey{Phase::outdated_copies, 0, step.host + fence.restored_storage};
      },
      [&](const PrepareMove& one) {
        return StageKey{Phase::first_copies, 1, step.host + one.move.volumes.front().name};
      },
      [&](const DeleteCopy& deletion) {
        return StageKey{deletion.makes_room ? Phase::first_copies : Phase::old_copies, 0, deletion.storage};
      },
      [](const Retire&) { return StageKey{Phase::retirement, 0, ""}; },
      [](const RevokeKeys&) { return StageKey{Phase::revocation, 0, ""}; },
      [](const RemoveAdopted&) { return StageKey{Phase::adopted_containers, 0, ""}; },
      [](const RemoveOldImages&) { return StageKey{Phase::cleanup, 0, ""}; },
      [](const auto&) { return StageKey{Phase::hosts, 0, ""}; }};
  return std::visit(stage, step.work);
}

/// Replaces the removals that need --prune with notes.
void drop_unconfirmed_removals(Draft& draft) {
  const auto is_unconfirmed = [&](const Step& step) {
    return step.is<RemoveService>() && !step.as<RemoveService>()->follows_data &&
           !draft.may_remove_from(step.host);
  };
  for (const auto& step : draft.steps | std::views::filter(is_unconfirmed)) {
    draft.plan.notes.emplace_back(step.host, step.name() + " is no longer declared here; --prune removes it");
  }
  std::erase_if(draft.steps, is_unconfirmed);
}

/// Returns whether `name` is a job that only other jobs wait for.
bool is_late_job(const Deployment& cluster, const std::string& name) {
  const auto is_job = [&](const std::string& one) {
    const auto* service = cluster.find_service(one);
    return service != nullptr && service->job;
  };
  return is_job(name) && std::ranges::all_of(waiting_for(cluster, name), is_job);
}

/// Returns whether a step contacts the destination of a backup, which may be slow, and nothing waits for it.
bool is_unawaited_first_backup(const Step& step) {
  const auto* update = step.as<UpdateService>();
  return update != nullptr && update->service->backup_role == "first" && update->service->before.empty();
}

/// Returns the services that the deployment repairs. One that has never been deployed is not down.
Names services_that_are_down(const Draft& draft) {
  const auto& cluster = draft.scope.cluster;
  Names unreachable;  // those behind a route without a healthy server
  for (const auto& report : draft.reports | std::views::values) {
    for (const auto* routes : report.all<RoutesReport>()) {
      for (const auto& backend : routes->notes) {
        const auto targets = cluster.backends.find({routes->resource, backend});
        if (targets != cluster.backends.end()) {
          unreachable.insert(targets->second.begin(), targets->second.end());
        }
      }
    }
  }

  Names down;
  for (const auto& step : draft.steps) {
    const auto* update = step.as<UpdateService>();
    if (update == nullptr || update->service->job) continue;
    const auto& service = *update->service;
    const auto* line = draft.find<ServiceReport>(step.host, service.name);
    const bool has_broken_container = update->is_urgent && line != nullptr && !line->image.empty();
    const bool was_deployed = ledger::find_workload(draft.record.ledger, service.name) != nullptr;
    const bool has_healthy_container = std::ranges::any_of(
        service.hosts, [&](const auto& host) { return draft.is_healthy(host, service.name); });
    if (has_broken_container || (was_deployed && !has_healthy_container) ||
        unreachable.contains(service.declared_name())) {
      down.insert(service.name);
    }
  }
  return down;
}

/// Returns whether a step brings a running proxy another password for Marathon.
bool changes_login(const Step& step, const Draft& draft) {
  const auto* update = step.as<UpdateService>();
  if (update == nullptr || update->service->marathon_login.empty()) return false;
  const auto* line = draft.find<ServiceReport>(step.host, step.name());
  return line != nullptr && line->running &&
         std::ranges::count(line->changed_secrets, update->service->marathon_login) > 0;
}

/// Gives the proxies their new password directly after the update of Marathon, or else before the first
/// launch. They could not follow the tasks until their own update otherwise.
void insert_logins(std::vector<Stage>& stages, const Draft& draft) {
  const auto updates_marathon = [](const Stage& stage) {
    const auto* update = stage.front().as<UpdateService>();
    return update != nullptr && update->service->is_marathon;
  };
  const auto launches = [](const Stage& stage) { return stage.front().is<Launch>(); };
  const auto last_update = std::find_if(stages.rbegin(), stages.rend(), updates_marathon);
  const auto position =
      last_update != stages.rend() ? last_update.base() : std::ranges::find_if(stages, launches);

  std::map<std::string, Stage> logins;  // by proxy
  for (const auto& step : std::ranges::subrange(position, stages.end()) | std::views::join) {
    if (!changes_login(step, draft)) continue;
    logins[step.name()].push_back(
        {GiveLogin{step.as<UpdateService>()->service}, step.host, "take the new password of Marathon"});
  }
  std::ranges::copy(logins | std::views::values, std::inserter(stages, position));
}

/// The order of the hosts within a round. A host that is already down is `urgent`, so that no other one is
/// taken down beside it.
enum class Turn { parallel, urgent, normal, last };

Turn turn_of(const Step& step) {
  const auto* update = step.as<UpdateService>();
  if (update == nullptr) return Turn::normal;
  if (update->is_parallel) return update->is_last ? Turn::last : Turn::parallel;
  if (update->is_urgent) return Turn::urgent;
  return update->is_last ? Turn::last : Turn::normal;
}

void add_batches(const Batch& steps, std::size_t size, std::vector<Batch>& batches) {
  HERDC_ASSERT(size > 0, "a batch must have room for a step");
  for (std::size_t i = 0; i < steps.size(); i += size) {
    batches.emplace_back(steps.begin() + i, steps.begin() + std::min(i + size, steps.size()));
  }
}

}  // namespace

std::vector<Stage> order_steps(Draft& draft) {
  drop_unconfirmed_removals(draft);
  const auto handovers = plan_handovers(draft);
  std::ranges::stable_sort(draft.steps, {}, [](const Step& step) { return step.work.index(); });
  std::map<StageKey, Stage> by_key;
  const auto& cluster = draft.scope.cluster;
  // The moves come first, and then the repairs. Each group keeps its start order.
  const auto moving = moving_services(draft);
  const auto repaired = with_dependencies(cluster, services_that_are_down(draft));
  const bool has_outage = !draft.moves.empty() || !repaired.empty();
  for (const auto& step : draft.steps) {
    auto key = stage_of(cluster, step);
    if (auto& [phase, position, name] = key; phase == Phase::services && has_outage) {
      const int advance = moving.contains(step.name()) ? 2 : repaired.contains(step.name()) ? 1 : 0;
      position -= advance * std::ssize(cluster.services);
      if (step.is<UpdateService>() && is_late_job(cluster, step.name())) phase = Phase::late_jobs;
    }
    if (is_unawaited_first_backup(step)) std::get<Phase>(key) = Phase::late_jobs;
    by_key[key].push_back(step);
  }

  std::vector<Stage> stages, movable, last;
  for (auto& [key, stage] : by_key) {
    const auto phase = std::get<Phase>(key);
    auto& part = phase < Phase::deleted_services ? stages : phase <= Phase::monitoring ? movable : last;
    part.push_back(std::move(stage));
  }
  std::ranges::move(order_handovers(std::move(movable), handovers, draft), std::back_inserter(stages));
  std::ranges::move(last, std::back_inserter(stages));
  insert_logins(stages, draft);
  return insert_switches(std::move(stages), draft);
}

std::vector<Batch> next_round(Stage& stage, bool is_stalled) {
  std::map<std::pair<std::size_t, Turn>, Batch> groups;  // by the type of their work
  bool is_updating = false;
  for (auto& step : stage) {
    if (step.is_done) continue;
    groups[{step.work.index(), turn_of(step)}].push_back(&step);
    is_updating |= step.is<UpdateService>();
  }
  std::vector<Batch> batches;
  for (const auto& [key, steps] : groups) {
    const Step& first = *steps.front();
    if (const auto* update = first.as<UpdateService>(); update != nullptr && key.second != Turn::parallel) {
      add_batches(steps, update->service->batch_size, batches);
    } else if (first.is<ChangeMembers, RemoveService, RestartApp, MarkAgent>()) {
      if (is_stalled || !is_updating) add_batches(steps, 1, batches);
    } else if (first.is<ProvisionAgent, PruneAgent>()) {
      batches.push_back({steps.front()});  // a canary, followed by batches of 10 %
      add_batches({steps.begin() + 1, steps.end()}, std::max<std::size_t>(1, steps.size() / 10), batches);
    } else {
      batches.push_back(steps);
    }
  }
  return batches;
}

}  // namespace herdc::deploy
