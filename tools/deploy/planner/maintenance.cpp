// The plans of `herdc restart`, `stop`, `start`, `drain`, `undrain`, `reboot` and `reinstall`.

#include <fmt/format.h>

#include <algorithm>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/assert.h"
#include "tools/deploy/planner/draft.h"

namespace herdc::deploy {
namespace {

std::string verb_for(HostState state) {
  return state == HostState::drained ? "drain" : "undrain";
}

class MaintenancePlanner {
 public:
  MaintenancePlanner(const Maintenance& change, Draft& draft)
      : change_(change), draft_(draft), scope_(draft.scope), cluster_(scope_.cluster), plan_(draft.plan) {}

  void run() {
    using enum Maintenance::Kind;
    plan_.is_maintenance = true;
    if (Maintenance::is_of_services(change_.kind)) {
      change_services();
      change_apps();
      if (plan_.stages.empty() && plan_.refusals.empty()) {
        plan_.refusals.emplace_back("it runs on none of the selected hosts; check --limit");
      }
      return;
    }
    for (const auto& host : cluster_.hosts) {
      if (!change_.hosts.contains(host.name)) continue;
      if (!require_deployed(host)) continue;
      if (change_.kind == drain) take_out(host);
      if (change_.kind == undrain) plan_undrain(host);
      if (change_.kind == reboot) plan_reboot(host);
      if (change_.kind == reinstall) plan_reinstallation(host);
    }
    // If the only selected host is this machine, the note that it is skipped becomes an error.
    if (change_.kind == reboot && plan_.stages.empty()) {
      std::ranges::move(std::exchange(plan_.notes, {}), std::back_inserter(plan_.refusals));
    }
  }

 private:
  using Host = Deployment::Host;

  /// Returns whether each host goes down and comes back.
  bool is_cycle() const {
    return change_.kind == Maintenance::Kind::reboot || change_.kind == Maintenance::Kind::reinstall;
  }

  void add_stage(Stage stage) {
    if (!stage.empty()) plan_.stages.push_back(std::move(stage));
  }

  /// Returns whether a host has been deployed, and refuses the change if not.
  bool require_deployed(const Host& host) {
    const auto* identity = draft_.find<IdentityReport>(host.name);
    if (identity != nullptr && !identity->is_new) return true;
    plan_.refusals.push_back(host.name + " has not been deployed yet; run `herdc deploy`");
    return false;
  }

  // --- Restarting, stopping and starting ---

  Step step_for(const Deployment::Service& service, const std::string& host,
                const ServiceReport& line) const {
    if (change_.kind == Maintenance::Kind::stop) return {KeepStopped{&service}, host, "stop"};
    if (change_.kind == Maintenance::Kind::start) {
      return {UpdateService{.service = &service, .keeps_version = true, .is_parallel = true}, host, "start"};
    }
    const UpdateService restart{.service = &service,
                                .keeps_version = true,
                                .stops = line.running,
                                .is_urgent = !line.is_healthy(),
                                .is_last = line.leader};
    return {restart, host, "restart"};
  }

  void change_services() {
    plan_.checks_routes = change_.kind != Maintenance::Kind::stop;
    for (const auto& service : cluster_.services) {
      for (const auto& host : service.hosts) {
        if (!scope_.only.contains(service.declared_name()) || !scope_.hosts.contains(host)) continue;
        const auto* line = draft_.find<ServiceReport>(host, service.name);
        if (line == nullptr || line->image.empty()) {
          plan_.refusals.emplace_back(host,
                                      line != nullptr && !line->error.empty()
                                          ? line->error
                                          : service.name + " has not been deployed; run `herdc deploy`",
                                      service.name);
          continue;
        }
        draft_.steps.push_back(step_for(service, host, *line));
      }
    }
    choose_surges(draft_);
    for (auto& step : draft_.steps) {
      if (plan_.stages.empty() || plan_.stages.back().front().name() != step.name()) {
        plan_.stages.emplace_back();
      }
      plan_.stages.back().push_back(std::move(step));
    }
  }

  void change_apps() {
    for (const auto& launcher : cluster_.launchers) {
      const auto host = scope_.host_of(launcher);
      if (host.empty()) continue;
      const auto lines = draft_.reports.at(host).workloads_on(launcher.name);
      for (const auto& app : scope_.workloads_of(launcher)) {
        if (!scope_.only.contains(app)) continue;
        const auto line = std::ranges::find(lines, app, &Report::resource);
        if (change_.kind != Maintenance::Kind::restart) {
          plan_.refusals.push_back(
              fmt::format("{} is an app; to stop it, set `instances = 0` and deploy", app));
        } else if (line == lines.end() || (*line)->action != Report::Action::keep ||
                   !(*line)->error.empty()) {
          plan_.refusals.push_back(artifact::advice(
              "this version of {0} is not deployed on {1}; see `herdc status`, and run `herdc "
              "deploy --only {0}`",
              app, launcher.name));
        } else {
          add_stage({{RestartApp{&launcher, app}, host, "restart " + app}});
        }
      }
    }
  }

  // --- What a host's absence costs ---

  /// Records that `name` will be unavailable, or refuses the change. `is_by_design` means that the source
  /// declares no redundancy, which a reboot or a reinstallation accepts. Others need --allow-downtime.
  void add_outage(const std::string& name, const std::string& reason, bool is_by_design) {
    if (change_.tolerated.contains(name) || (is_by_design && is_cycle())) {
      plan_.outages.push_back(fmt::format("{}: {}", name, reason));
      interrupted_.insert(name);
    } else {
      plan_.refusals.push_back(artifact::advice(
          "{0} would be unavailable: {1}; to accept that, pass `--allow-downtime {0}`", name, reason));
    }
  }

  void find_outage(const Deployment::Service& service, const Host& host) {
    const std::size_t others = std::ranges::count_if(service.hosts, [&](const auto& other) {
      return other != host.name && !drained_.contains(other) && draft_.is_healthy(other, service.name);
    });
    const auto declared = service.hosts.size();
    if (declared == 1) {
      add_outage(service.name, "it runs only on " + host.name, true);
    } else if (service.is_ensemble && others * 2 <= declared) {
      add_outage(service.name,
                 fmt::format("without {}, {} of {} members are healthy and not drained, which is no quorum",
                             host.name, others, declared),
                 declared == 2);
    } else if (service.keeps_data) {
      add_outage(service.name, fmt::format("{} has the only copy of its data there", host.name), true);
    } else if (others == 0) {
      add_outage(service.name, fmt::format("{} is its only host that is healthy and not drained", host.name),
                 false);
    } else if (service.is_proxy && service.virtual_address.empty()) {
      plan_.outages.push_back(fmt::format("{0} on {1}, for the clients that connect to {1}: it has no `vip`",
                                          service.name, host.name));
    }
  }

  /// The scripts of an unpinned service do not run, so its health and its quorum are unknown.
  void refuse_unpinned(const Host& host) {
    for (const auto* line : draft_.reports.at(host.name).all<ContainerReport>()) {
      if (cluster_.unpinned.contains(line->service) && !change_.tolerated.contains(line->service)) {
        plan_.refusals.push_back(fmt::format(
            "cannot check {} on {}, because it lacks a pin; run `herdc lock`, or use the deployed source",
            line->service, host.name));
      }
    }
  }

  void find_outages(const Host& host) {
    refuse_unpinned(host);
    for (const auto* service : scope_.services_on(host.name)) {
      if (!service->job && service->replica_of.empty() && !holds_address(cluster_, *service) &&
          draft_.is_healthy(host.name, service->name)) {
        find_outage(*service, host);
      }
    }
    for (const auto& [app, workload] : apps_for(host, draft_)) {
      if (const auto tasks = app->tasks_on(host.name, host.address);
          tasks > 0 && !workload->volumes.empty()) {
        add_outage(app->resource, "it has data on " + host.name, true);
      } else if (tasks > 0 && tasks == app->hosts.size()) {
        add_outage(app->resource, "all its tasks run on " + host.name, tasks == 1);
      }
    }
  }

  // --- Draining ---

  void mark(const Host& host, HostState state) {
    add_stage(
        {{.work = MarkHost{state}, .host = host.name, .action = verb_for(state), .is_implied = is_cycle()}});
  }

  /// Adds a stage for each proxy, which gives it the list `drained_`.
  void update_proxies(const std::string& action) {
    for (const auto& proxy : cluster_.services) {
      Stage stage;
      for (const auto& host : proxy.hosts) {
        if (proxy.is_proxy && scope_.hosts.contains(host)) {
          stage.push_back(
              {.work = ExcludeHosts{&proxy, drained_}, .host = host, .action = action, .is_implied = true});
        }
      }
      add_stage(std::move(stage));
    }
  }

  void update_scheduler(const Host& host, HostState state, const Names& tolerated) {
    for (auto& step : schedule_agent(host, state, tolerated, draft_)) add_stage({std::move(step)});
  }

  /// The mark comes first and goes last, so that `herdc status` shows a host whose change was interrupted.
  void take_out(const Host& host) {
    if (is_cycle() || !drained_.contains(host.name)) find_outages(host);
    drained_.insert(host.name);
    mark(host, HostState::drained);
    update_proxies("take out " + host.name);
    update_scheduler(host, HostState::drained, interrupted_);
  }

  void put_back(const Host& host) {
    drained_.erase(host.name);
    update_scheduler(host, HostState::serving, {});
    update_proxies("put back " + host.name);
    mark(host, HostState::serving);
  }

  /// Ends the maintenance of a host that was drained before the command.
  void leave_drained(const Host& host) {
    plan_.notes.push_back(
        artifact::advice("{0} was drained before; `herdc undrain {0}` puts it back", host.name));
  }

  void plan_undrain(const Host& host) {
    await_services(host);
    put_back(host);
  }

  /// Waits for the services of a host. After a reboot, these are the ones that were healthy before it, so
  /// that an earlier failure does not stop the command. Before an undrain, they are the unhealthy ones.
  void await_services(const Host& host) {
    for (const auto* service : scope_.services_on(host.name)) {
      if (const auto* line = draft_.find<ServiceReport>(host.name, service->name);
          !service->job && line != nullptr && !line->image.empty() && line->health != "stopped" &&
          line->is_healthy() == (change_.kind == Maintenance::Kind::reboot)) {
        add_stage({{.work = AwaitService{service},
                    .host = host.name,
                    .action = "wait until healthy",
                    .is_implied = true}});
      }
    }
  }

  // --- Rebooting ---

  bool runs_herdc(const Host& host) const {
    return host.ssh.is_local || draft_.find<IdentityReport>(host.name)->machine == change_.own_machine;
  }

  void plan_reboot(const Host& host) {
    if (runs_herdc(host)) {
      return plan_.notes.push_back(artifact::advice(
          "{0} is not rebooted, because herdc runs on it; run `herdc drain {0}`, reboot it, and "
          "run `herdc undrain {0}`",
          host.name));
    }
    const bool was_drained = drained_.contains(host.name);
    take_out(host);
    add_stage({{Reboot{change_.upgrades}, host.name,
                change_.upgrades ? "upgrade the packages and reboot" : "reboot"}});
    await_services(host);
    if (!was_drained) return put_back(host);
    leave_drained(host);
  }

  // --- Reinstalling ---

  /// Returns whether to reinstall a host. Adds a refusal for each blocker, unless --outdated skips it.
  bool check_reinstallation(const Host& host) {
    const auto* installed = draft_.find<OsReport>(host.name);
    if (change_.skips_current && (!host.os || installed == nullptr)) return false;
    if (change_.skips_current && installed->image == host.os->id) {
      if (drained_.contains(host.name)) {  // its reinstallation may have failed at the end
        plan_.refusals.push_back(artifact::advice(
            "{0} has its current image, but is drained; run `herdc undrain {0}`, or leave it out",
            host.name));
      }
      return false;
    }
    Report::Strings blockers;
    if (!host.os) {
      blockers = {"it needs a `mac` and an `os`, and the cluster a `pxe` block"};
    } else if (installed == nullptr) {
      blockers = {"herdc did not install it; see \"Replace or reinstall a machine\" in the documentation"};
    } else if (runs_herdc(host)) {
      blockers = {"herdc runs on it; run the command on another machine"};
    } else {
      blockers = installed->notes;
    }
    if (cluster_.encryption.has_value() != (draft_.find<TunnelReport>(host.name) != nullptr)) {
      blockers.emplace_back("`encryption` has changed; run `herdc deploy` first");
    }
    for (const auto& name : {host.group, host.os ? host.os->publisher : ""}) {
      if (cluster_.unpinned.contains(name)) blockers.push_back(name + " lacks a pin; run `herdc lock`");
    }
    for (const auto& service : cluster_.services) {
      if (service.runs_on(host.name) && cluster_.unpinned.contains(service.name)) {
        blockers.push_back(service.name + " lacks a pin; run `herdc lock`");
      }
    }
    for (const auto& blocker : blockers) {
      plan_.refusals.push_back(fmt::format("cannot reinstall {}: {}", host.name, blocker));
    }
    return blockers.empty();
  }

  void plan_reinstallation(const Host& host) {
    if (!check_reinstallation(host)) return;
    HERDC_ASSERT(host.os.has_value(), "a host without an operating system has a blocker");
    const auto& os = *host.os;
    const bool was_drained = drained_.contains(host.name);
    add_stage({{.work = FetchOs{&os}, .host = host.name, .action = "download", .is_implied = true}});
    take_out(host);
    add_stage({{Reinstall{},
                host.name,
                "reinstall",
                {fmt::format("its operating system is ERASED, and replaced with the image {}", os.name),
                 "its data disks and its SSH host key are kept"}}});
    add_stage({{Redeploy{}, host.name, "deploy"}});
    if (!was_drained) return put_back(host);
    update_proxies("keep out " + host.name);
    update_scheduler(host, HostState::drained, interrupted_);  // the agent may have registered as a new one
    leave_drained(host);
  }

  const Maintenance& change_;
  Draft& draft_;
  const Scope& scope_;
  const Deployment& cluster_;
  Plan& plan_;
  Names drained_ = draft_.drained_hosts();  ///< after the steps so far
  Names interrupted_;                       ///< the services and apps with an outage
};

const Deployment::Launcher* scheduler_of(const Deployment& cluster, const Deployment::Host& agent) {
  const auto found = std::ranges::find(cluster.launchers, agent.scheduler, &Deployment::Launcher::name);
  return found == cluster.launchers.end() ? nullptr : &*found;
}

}  // namespace

std::vector<std::pair<const WorkloadReport*, const Deployment::Workload*>> apps_for(
    const Deployment::Host& agent, const Draft& draft) {
  std::vector<std::pair<const WorkloadReport*, const Deployment::Workload*>> apps;
  const auto* launcher = scheduler_of(draft.scope.cluster, agent);
  const auto host = launcher == nullptr ? "" : draft.scope.host_of(*launcher);
  if (host.empty()) return apps;
  for (const auto* line : draft.reports.at(host).workloads_on(launcher->name)) {
    if (const auto found = launcher->workloads.find(line->resource);
        found != launcher->workloads.end() && !found->second.is_job) {
      apps.emplace_back(line, &found->second);
    }
  }
  return apps;
}

std::vector<Step> schedule_agent(const Deployment::Host& agent, HostState state, const Names& tolerated,
                                 Draft& draft) {
  const auto* launcher = scheduler_of(draft.scope.cluster, agent);
  if (launcher == nullptr || launcher->hosts.empty()) return {};
  const auto verb = verb_for(state);
  const auto host = draft.scope.host_of(*launcher);
  if (host.empty()) {
    draft.plan.refusals.push_back(
        fmt::format("cannot {} {}: no host of {} is available", verb, agent.name, launcher->name));
    return {};
  }
  // Without a report, the tasks and their data on the agent are unknown.
  if (const auto* line = draft.find<LauncherReport>(host, launcher->name);
      state == HostState::drained && !launcher->workloads.empty() &&
      (line == nullptr || !line->error.empty())) {
    draft.plan.refusals.push_back(fmt::format("cannot drain {}: {} has not reported its tasks: {}",
                                              agent.name, launcher->name,
                                              line == nullptr ? "deploy its apps first" : line->error));
    return {};
  }
  AwaitApps wait{launcher};
  for (const auto& [app, workload] : apps_for(agent, draft)) {
    if (app->is_healthy() && !tolerated.contains(app->resource)) wait.apps.push_back(app->resource);
  }
  return {{.work = MarkAgent{launcher, agent.name, state}, .host = host, .action = verb + " " + agent.name},
          {.work = std::move(wait), .host = host, .action = "wait until healthy", .is_implied = true}};
}

Plan plan_maintenance(const Scope& scope, const HostReports& reports, const Maintenance& change) {
  const Record no_record;
  Draft draft{scope, reports, no_record};
  MaintenancePlanner(change, draft).run();
  return std::move(draft.plan);
}

}  // namespace herdc::deploy
