#include "compiler/deploy/planner/planner.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "compiler/deploy/planner/concurrency.h"
#include "compiler/deploy/planner/data/data_moves.h"
#include "compiler/deploy/planner/data/migrations.h"
#include "compiler/deploy/planner/data/moved_names.h"
#include "compiler/deploy/planner/eviction.h"
#include "compiler/deploy/planner/intent.h"
#include "compiler/deploy/planner/routes/handovers.h"
#include "compiler/deploy/planner/secret_users.h"
#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/numbered_name.h"
#include "compiler/support/base/text.h"

namespace herdc::deploy {
namespace {

/// The parts of a deployment, in order. Each has one stage per service or scheduler. Handovers may reorder
/// the stages from `deleted_services` to `proxies`.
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
  late_jobs,      ///< after a move or a repair; a first backup must not prolong the outage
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

bool may_remove_from(const Scope& scope, const std::string& host) {
  return scope.prune || scope.cluster.is_retired(host);
}

/// Replaces the removals that need --prune with notes.
void drop_unconfirmed_removals(Draft& draft) {
  const auto is_unconfirmed = [&](const Step& step) {
    return step.is<RemoveService>() && !step.as<RemoveService>()->follows_data &&
           !may_remove_from(draft.scope, step.host);
  };
  for (const auto& step : draft.steps | std::views::filter(is_unconfirmed)) {
    draft.plan.notes.push_back(
        fmt::format("{}: {} is no longer declared here; --prune removes it", step.host, step.name()));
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
    const bool was_deployed = std::ranges::any_of(
        draft.record.versions, [&](const auto& version) { return version.names.contains(service.name); });
    const bool has_healthy_container = std::ranges::any_of(
        service.hosts, [&](const auto& host) { return draft.is_healthy(host, service.name); });
    if (has_broken_container || (was_deployed && !has_healthy_container) ||
        unreachable.contains(service.declared_name())) {
      down.insert(service.name);
    }
  }
  return down;
}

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
    by_key[key].push_back(step);
  }

  std::vector<Stage> stages, movable, last;
  for (auto& [key, stage] : by_key) {
    const auto phase = std::get<Phase>(key);
    auto& part = phase < Phase::deleted_services ? stages : phase <= Phase::proxies ? movable : last;
    part.push_back(std::move(stage));
  }
  std::ranges::move(order_handovers(std::move(movable), handovers, draft), std::back_inserter(stages));
  std::ranges::move(last, std::back_inserter(stages));
  return insert_switches(std::move(stages), draft);
}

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
      !std::ranges::all_of(leaving, [&](const auto& host) { return may_remove_from(draft.scope, host); });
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
    if (may_remove_from(draft.scope, host)) {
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

/// Returns the hosts that take part in deploying each service, agent pool, app and job, by its name.
std::map<std::string, Names> hosts_by_name(const Scope& scope) {
  std::map<std::string, Names> hosts;
  for (const auto& service : scope.cluster.services) {
    hosts[service.name].insert(service.hosts.begin(), service.hosts.end());
  }
  for (const auto& host : scope.cluster.hosts) {
    if (host.is_agent && !host.is_retired) hosts[host.group].insert(host.name);
  }
  for (const auto& launcher : scope.cluster.launchers) {
    const auto host = scope.host_of(launcher);
    for (const auto& [name, workload] : launcher.workloads) hosts[name].insert(host);
  }
  return hosts;
}

bool is_selected(const Scope& scope, const Names& hosts) {
  return std::ranges::any_of(hosts, [&](const auto& host) { return scope.hosts.contains(host); });
}

/// Refuses each name of --only that is unpinned, unknown or outside --limit.
void guard_names(Draft& draft) {
  const auto& cluster = draft.scope.cluster;
  const auto declared = hosts_by_name(draft.scope);
  for (const auto& name : draft.scope.only) {
    if (cluster.unpinned.contains(name)) {
      draft.plan.refusals.push_back(fmt::format(
          "cannot deploy {}: herd.lock does not pin {}; run `herdc lock`", name, cluster.unpinned.at(name)));
    } else if (!declared.contains(name) && hosts_with<RemoveService>(draft, name).empty()) {
      draft.plan.refusals.push_back(name +
                                    " is not a service, job, proxy, agent pool or app of this cluster");
    } else if (declared.contains(name) && !is_selected(draft.scope, declared.at(name)) &&
               hosts_with<RemoveService>(draft, name).empty()) {
      draft.plan.refusals.push_back(
          fmt::format("none of the selected hosts can deploy {}; check --limit", name));
    }
  }
}

void run_plan_checks(const Target& target, Draft& draft) {
  Names deployed;
  for (const auto& [name, hosts] : hosts_by_name(draft.scope)) {
    if (draft.scope.includes(name) && is_selected(draft.scope, hosts)) deployed.insert(name);
  }
  auto overrides = draft.scope.overrides;
  for (const auto& [host, volumes] : draft.moved) {
    overrides.changeable_volumes.insert(volumes.begin(), volumes.end());
  }
  std::ranges::move(check_against_record(draft.record, target, deployed, overrides),
                    std::back_inserter(draft.plan.findings));
  if (draft.plan.refusals.empty() && std::ranges::any_of(draft.plan.findings, &Finding::is_error)) {
    draft.plan.refusals.emplace_back("the change from the deployed version fails the checks of `herdc plan`");
  }
}

/// Adds a step for each proxy whose list of the drained hosts is out of date.
void plan_exclusions(Draft& draft) {
  const auto drained = draft.drained_hosts();
  const std::vector list(drained.begin(), drained.end());
  for (const auto& proxy : draft.scope.cluster.services) {
    if (!proxy.is_proxy || !draft.scope.includes(proxy.name)) continue;
    for (const auto& host : proxy.hosts) {
      if (const auto* routes = draft.find<RoutesReport>(host, proxy.name);
          draft.scope.hosts.contains(host) && (routes == nullptr ? !list.empty() : routes->drained != list)) {
        draft.steps.push_back({.work = ExcludeHosts{&proxy, drained},
                               .host = host,
                               .action = "update the drained hosts",
                               .details = {list.empty() ? "none" : join(list, ", ")}});
      }
    }
  }
}

bool has_mount(const HostReport& report, const Names& volumes) {
  return std::ranges::any_of(report.all<MountReport>(),
                             [&](const auto* mount) { return volumes.contains(mount->resource); });
}

/// Returns a line for each of `volumes` on `host` with the `previous` block that would allow the deployment.
std::string describe_blocks(const Draft& draft, const std::string& host, const Names& volumes,
                            Draft::Remedy remedy) {
  using enum model::Relocation::Action;
  const auto action = remedy == Draft::Remedy::move      ? move
                      : remedy == Draft::Remedy::restore ? restore
                                                         : leave;
  std::map<std::string, std::string>
      storage;  // by volume; without a report, the present path is the best guess
  for (const auto& service : draft.scope.cluster.services) {
    if (service.hosts.empty()) continue;
    for (const auto& mount : mounts_on(service, service.runs_on(host) ? host : service.hosts.front())) {
      const auto* reported = draft.find<MountReport>(host, mount.volume);
      if (volumes.contains(mount.volume)) {
        storage[mount.volume] = reported == nullptr ? mount.storage : reported->storage;
      }
    }
  }
  std::string lines;
  for (const auto& [volume, place] : storage) {
    const model::Relocation relocation{volume, action, {model::DataLocation{host, place}}};
    lines += fmt::format("\nTo declare the change in the source instead, add `{}` to volume {}.",
                         relocation.text(), volume);
  }
  return lines;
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

/// Returns the hosts with a step that is not done, by the name of its service, agent pool, app or job.
std::map<std::string, Names> unfinished_hosts(const Plan& plan) {
  std::map<std::string, Names> unfinished;
  for (const auto& stage : plan.stages) {
    for (const auto& step : stage) {
      if (step.is_done) continue;
      if (const auto* launch = step.as<Launch>()) {
        for (const auto& [name, workload] : launch->launcher->workloads) unfinished[name].insert(step.host);
      } else {
        unfinished[step.name()].insert(step.host);
      }
    }
  }
  return unfinished;
}

void add_batches(const Batch& steps, std::size_t size, std::vector<Batch>& batches) {
  HERDC_ASSERT(size > 0, "a batch must have room for a step");
  for (std::size_t i = 0; i < steps.size(); i += size) {
    batches.emplace_back(steps.begin() + i, steps.begin() + std::min(i + size, steps.size()));
  }
}

}  // namespace

bool Draft::is_healthy(const std::string& host, const std::string& service) const {
  const auto* line = find<ServiceReport>(host, service);
  return line != nullptr && line->running && line->is_healthy();
}

bool Draft::is_filled(const model::DataLocation& location) const {
  return reports.contains(location.host) &&
         reports.at(location.host).filled_storage.contains(location.storage);
}

Names Draft::drained_hosts() const {
  Names drained, remembered;
  for (const auto& [host, report] : reports) {
    for (const auto* routes : report.all<RoutesReport>()) {
      remembered.insert(routes->drained.begin(), routes->drained.end());
    }
  }
  for (const auto& host : scope.cluster.hosts) {
    if (const auto* files = find<FilesReport>(host.name);
        !host.is_retired && (files == nullptr ? remembered.contains(host.name) : files->is_drained)) {
      drained.insert(host.name);
    }
  }
  return drained;
}

void Draft::refuse(std::string reason) {
  if (std::ranges::count(plan.refusals, reason) == 0) plan.refusals.push_back(std::move(reason));
}

void Draft::guard_data(const std::string& host, Names volumes, const std::string& problem, Remedy remedy) {
  std::erase_if(volumes, [&](const auto& volume) { return moved[host].contains(volume); });
  if (std::ranges::includes(scope.overrides.changeable_volumes, volumes)) return;
  const auto names = fmt::format("{}", fmt::join(volumes, ","));
  if (remedy == Remedy::move && scope.absent.contains(host)) remedy = Remedy::restore;
  std::string advice;
  if (remedy == Remedy::move) {
    advice = artifact::advice("To take the data along, pass `--move {}`.\n", names);
  }
  if (remedy == Remedy::move && !scope.hosts.contains(host)) {
    advice += artifact::advice("That needs {0}. If {0} is lost, `--restore {1}` uses the latest backup.\n",
                               host, names);
  } else if (remedy == Remedy::move && reports.contains(host) && !has_mount(reports.at(host), volumes)) {
    advice += fmt::format(
        "That needs a container that mounts it, so first deploy the previous source to {}.\n", host);
  } else if (remedy == Remedy::restore) {
    advice = artifact::advice("To use the latest backup, pass `--restore {}`.\n", names);
  }
  refuse(
      artifact::advice("{}\n{}{} the change, or put the data in place and pass `--allow-data-change {}`.{}",
                       problem, advice, advice.empty() ? "Undo" : "Otherwise undo", names,
                       host.empty() ? "" : describe_blocks(*this, host, volumes, remedy)));
}

Plan plan_deployment(const Scope& scope, const HostReports& reports, const Record& record,
                     const Target* target) {
  Draft draft{scope, reports, record};
  find_finished_moves(draft);
  find_moves(draft);
  for (const auto& host : scope.cluster.hosts) {
    if (!scope.hosts.contains(host.name)) continue;
    if (host.is_retired) {
      plan_retirement(host, draft);
    } else {
      plan_host(host, draft);
    }
  }
  plan_encryption(draft);
  note_evictions(draft);
  plan_migrations(draft);
  plan_moves(draft);
  plan_old_copies(draft);
  plan_launchers(draft);
  plan_exclusions(draft);
  choose_surges(draft);
  for (const auto& service : scope.cluster.services) {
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
  guard_names(draft);
  guard_secret_users(draft);
  if (target != nullptr) run_plan_checks(*target, draft);
  draft.plan.stages = merge_independent_starts(order_steps(draft), scope.cluster);
  return std::move(draft.plan);
}

std::vector<const Deployment::Service*> excluded_jobs(const Scope& scope) {
  std::vector<const Deployment::Service*> jobs;
  for (const auto& job : scope.cluster.services) {
    if (!job.guards.empty()) continue;  // its volumes are on its own host
    if (!job.before.empty() && scope.includes(job.name) && !scope.hosts.contains(job.hosts.front())) {
      jobs.push_back(&job);
    }
  }
  return jobs;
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

Record update_record(Record record, const Scope& scope, const Plan& plan, const Sources& sources) {
  record_secrets(scope, plan, record);
  auto unfinished = unfinished_hosts(plan);
  const auto declared = hosts_by_name(scope);
  Names started, completed;  // the names that have `sources` on some of their hosts, and on all of them
  for (const auto& [name, hosts] : declared) {
    if (!scope.includes(name)) continue;
    Names updated;
    for (const auto& host : hosts) {
      if (scope.hosts.contains(host) && !unfinished[name].contains(host)) updated.insert(host);
    }
    if (!updated.empty()) started.insert(name);
    if (updated == hosts) completed.insert(name);
    record_locations(scope.cluster, name, updated, updated == hosts, record);
  }

  // A name that has left the source is kept until the others have caught up, because it may have been
  // renamed.
  const bool is_complete = std::ranges::all_of(declared, [&](const auto& entry) {
    return completed.contains(entry.first) || scope.cluster.unpinned.contains(entry.first);
  });
  record_intent(scope.cluster, completed, is_complete, record);
  record_app_data(scope.cluster, completed, record);
  const auto is_gone = [&](const std::string& name) { return is_complete && !declared.contains(name); };
  // A removed service leaves its data behind, which stays on record until a successor has taken its volumes.
  std::erase_if(record.data, [&](const auto& entry) {
    const auto is_successor = [&](const Deployment::Service& service) {
      return std::ranges::all_of(entry.second, [&](const auto& on_host) {
        return std::ranges::includes(service.volumes, on_host.second);
      });
    };
    return scope.prune && is_gone(entry.first) && std::ranges::any_of(scope.cluster.services, is_successor);
  });
  std::erase_if(record.placements, [&](const auto& entry) {
    return is_gone(entry.first) && !record.data.contains(entry.first);
  });
  for (auto& version : record.versions) {
    std::erase_if(version.names, [&](const auto& name) { return completed.contains(name) || is_gone(name); });
    // A version that is deployed again moves to the end of the list.
    if (version.sources == sources) started.merge(std::exchange(version.names, {}));
  }
  record.versions.push_back({sources, std::move(started)});
  std::erase_if(record.versions, [](const auto& version) { return version.names.empty(); });
  if (record.versions.size() > Record::max_versions) record.versions.erase(record.versions.begin());
  return record;
}

}  // namespace herdc::deploy
