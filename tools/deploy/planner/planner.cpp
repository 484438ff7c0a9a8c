#include "tools/deploy/planner/planner.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/text.h"
#include "tools/deploy/planner/concurrency.h"
#include "tools/deploy/planner/data/data_moves.h"
#include "tools/deploy/planner/data/ledger_guards.h"
#include "tools/deploy/planner/data/migrations.h"
#include "tools/deploy/planner/eviction.h"
#include "tools/deploy/planner/intent.h"
#include "tools/deploy/planner/leftovers.h"
#include "tools/deploy/planner/secret_users.h"

namespace herdc::deploy {
namespace {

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

/// Returns the launcher of the app or job `name` if no host can run it, or else null.
const Deployment::Launcher* find_launcher_without_hosts(const Deployment& cluster, const std::string& name) {
  const auto found = std::ranges::find_if(cluster.launchers, [&](const auto& launcher) {
    return launcher.hosts.empty() && launcher.workloads.contains(name);
  });
  return found == cluster.launchers.end() ? nullptr : &*found;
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
    } else if (const auto* launcher = find_launcher_without_hosts(cluster, name)) {
      draft.plan.refusals.push_back(
          fmt::format("cannot deploy {}, because {} has no hosts; use --launch-host and --launch-option",
                      name, launcher->name));
    } else if (declared.contains(name) && !is_selected(draft.scope, declared.at(name)) &&
               hosts_with<RemoveService>(draft, name).empty()) {
      draft.plan.refusals.push_back(
          fmt::format("none of the selected hosts can deploy {}; check --limit", name));
    }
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

}  // namespace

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
  draft.plan.leftovers = find_leftovers(draft);
  plan_successions(draft);
  guard_services(draft);
  guard_names(draft);
  guard_secret_users(draft);
  guard_ledger(deployed_names(scope), target, draft);
  refuse_errors(draft.plan);
  draft.plan.stages = merge_independent_starts(order_steps(draft), scope.cluster);
  return std::move(draft.plan);
}

Names deployed_names(const Scope& scope) {
  Names deployed;
  for (const auto& [name, hosts] : hosts_by_name(scope)) {
    if (scope.includes(name) && is_selected(scope, hosts)) deployed.insert(name);
  }
  return deployed;
}

void refuse_errors(Plan& plan) {
  if (plan.refusals.empty() && std::ranges::any_of(plan.findings, &Finding::is_error)) {
    plan.refusals.emplace_back("the change from the deployed version fails the checks of `herdc plan`");
  }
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

Record prepare_record(Record record, const Scope& scope, const Plan& plan) {
  for (const auto& [name, hosts] : unfinished_hosts(plan)) {
    if (scope.includes(name)) record_attempt(scope.cluster.ledger, name, hosts, record);
  }
  return record;
}

Record update_record(Record record, const Scope& scope, const Plan& plan) {
  record_secrets(scope, plan, record);
  auto unfinished = unfinished_hosts(plan);
  const auto declared = hosts_by_name(scope);
  Updated done;
  for (const auto& [name, hosts] : declared) {
    if (!scope.includes(name)) continue;
    Names updated;
    for (const auto& host : hosts) {
      if (scope.hosts.contains(host) && !unfinished[name].contains(host)) updated.insert(host);
    }
    if (updated == hosts) done.completed.insert(name);
    if (!updated.empty()) done.hosts[name] = std::move(updated);
  }
  done.is_complete = std::ranges::all_of(declared, [&](const auto& entry) {
    return done.completed.contains(entry.first) || scope.cluster.unpinned.contains(entry.first);
  });
  auto leftovers = plan.leftovers;
  for (const auto& step : plan.stages | std::views::join) {
    if (step.is_done && step.is<RemoveService>()) leftovers.erase({step.name(), step.host});
  }
  record_updates(scope.cluster.ledger, done, leftovers, record);
  record_relocations(scope.cluster, done, record);
  return record;
}

}  // namespace herdc::deploy
