// The steps for apps and jobs on schedulers. The proxies are reloaded between the launches and the removals,
// so an app that moves to another scheduler receives requests at all times.

#include <fmt/format.h>

#include <algorithm>

#include "compiler/formats/artifact/advice.h"
#include "compiler/model/topology/engines/launchers.h"
#include "tools/deploy/planner/draft.h"

namespace herdc::deploy {
namespace {

class LauncherPlanner {
 public:
  explicit LauncherPlanner(Draft& draft) : draft_(draft), scope_(draft.scope), cluster_(scope_.cluster) {}

  void run() {
    for (const auto& launcher : cluster_.launchers) plan_launcher(launcher);
    plan_restarts();
    for (auto& [name, step] : launches_) {
      if (step.details.empty()) step.details = {"wait until all apps are healthy"};
      draft_.steps.push_back(std::move(step));
    }
  }

 private:
  using Launcher = Deployment::Launcher;

  /// Returns the launch on a scheduler, and adds it to the plan if it is new.
  Step& launch(const Launcher& launcher) {
    return launches_.try_emplace(launcher.name, Step{Launch{&launcher}, scope_.host_of(launcher), "launch"})
        .first->second;
  }

  void note(std::string text) { draft_.plan.notes.push_back(std::move(text)); }

  void plan_launcher(const Launcher& launcher) {
    if (launcher.hosts.empty() && !launcher.workloads.empty()) {
      note(fmt::format(
          "the apps are not deployed, because {} has no hosts; use --launch-host and --launch-option",
          launcher.name));
    }
    const auto host = scope_.host_of(launcher);
    if (host.empty()) return;
    const auto* result = draft_.find<LauncherReport>(host, launcher.name);
    if (result == nullptr || !result->error.empty()) {
      return plan_uncompared(launcher,
                             result == nullptr ? "it has not been compared with the source" : result->error);
    }

    std::vector<const WorkloadReport*> undeclared;
    for (const auto* line : draft_.reports.at(host).workloads_on(launcher.name)) {
      if (!line->error.empty()) {
        draft_.plan.refusals.push_back(fmt::format("{} on {}: {}", line->id, launcher.name, line->error));
      } else if (line->action == Report::Action::remove) {
        undeclared.push_back(line);
      } else {
        plan_workload(launcher, *line);
      }
    }
    plan_removals(launcher, undeclared);
  }

  /// Plans a launch without a report of the live state. A scheduler on the cluster's hosts may be unavailable
  /// just because this deployment has yet to start or repair it. For an external one, that is an error.
  void plan_uncompared(const Launcher& launcher, const std::string& reason) {
    if (launcher.is_local) return draft_.plan.refusals.push_back(launcher.name + ": " + reason);
    const auto cause = reason.substr(0, reason.find(';'));  // without the launcher's advice
    launch(launcher).details.push_back(
        awaits_secrets(launcher) ? cause + "; the scheduler has yet to get its new secrets" : reason);
    if (scope_.prune) {
      note(fmt::format("the apps and jobs on {} could not be listed; deploy again to prune them",
                       launcher.name));
    }
  }

  /// Returns whether the launcher may have a login that its scheduler gets only from this deployment.
  bool awaits_secrets(const Launcher& launcher) const {
    return std::ranges::any_of(draft_.steps, [&](const Step& step) {
      const auto* update = step.as<UpdateService>();
      if (update == nullptr) return false;
      const bool is_asked = step.name() == launcher.name ||
                            (update->service->is_marathon && schema::traits_of(launcher.engine).uses_mesos);
      const auto* line = draft_.find<ServiceReport>(step.host, step.name());
      return is_asked && line != nullptr && !line->changed_secrets.empty();
    });
  }

  void plan_workload(const Launcher& launcher, const WorkloadReport& line) {
    for (const auto& drift : line.drift) {
      note(fmt::format("{} on {} has drifted: {}", line.id, launcher.name, drift));
    }
    if (line.action != Report::Action::keep) {
      auto& details = launch(launcher).details;
      details.push_back(fmt::format("{}: {}", line.id, to_text(line.action)));
      for (const auto& change : line.changes) details.push_back("  " + change);
    } else if (!line.is_job && !line.is_healthy()) {
      launch(launcher);  // it changes nothing, but waits until the app is healthy
    }
  }

  /// Removes what has moved to another scheduler, and with --prune also what is no longer declared.
  void plan_removals(const Launcher& launcher, const std::vector<const WorkloadReport*>& undeclared) {
    const bool can_shift_traffic =
        !scope_.is_limited() && std::ranges::all_of(cluster_.services, [&](const auto& service) {
          return !service.is_proxy || scope_.includes(service.name);
        });
    StopWorkloads stop{&launcher};
    std::vector<std::string> details;
    for (const auto* line : undeclared) {
      const auto homes = new_schedulers_of(line->resource, launcher);
      const auto reason = homes.empty() ? "is no longer declared" : "has moved to " + homes.back()->name;
      const auto fact = fmt::format("{} on {} {}", line->id, launcher.name, reason);
      const bool can_start =
          scope_.includes(line->resource) &&
          std::ranges::none_of(homes, [&](const auto* home) { return scope_.host_of(*home).empty(); });
      const bool stops = !line->has_data && (homes.empty() ? scope_.prune : can_shift_traffic && can_start);
      if (stops) {
        details.push_back(line->id + " " + reason);
        stop.ids.push_back(line->id);
      } else if (line->has_data) {
        note(artifact::advice(
            "{}, but has persistent volumes; `--prune --launch-option {}=--destroy={}` deletes "
            "it and its data",
            fact, launcher.engine, line->id));
      } else {
        note(fact + (homes.empty() ? "; --prune removes it"
                                   : "; it keeps running until a deployment includes it and all hosts"));
      }
      for (const auto* home : homes) guard_move(line->resource, launcher, *home, stops);
    }
    if (stop.ids.empty()) return;
    stop.prunes = scope_.prune && stop.ids.size() == undeclared.size();
    draft_.steps.push_back({std::move(stop), scope_.host_of(launcher), "remove", std::move(details)});
  }

  /// Returns the schedulers to which an app or a job has moved from `former`, or none if it was deleted.
  std::vector<const Launcher*> new_schedulers_of(const std::string& name, const Launcher& former) const {
    std::vector<const Launcher*> homes;
    for (const auto& other : cluster_.launchers) {
      if (other.workloads.contains(name) && !former.workloads.contains(name)) homes.push_back(&other);
    }
    return homes;
  }

  /// Refuses a move that leaves data behind. `stops` means that this deployment removes `name` from `from`.
  void guard_move(const std::string& name, const Launcher& from, const Launcher& to, bool stops) {
    const auto host = scope_.host_of(to);
    if (host.empty()) return;
    // An app with persistent volumes also stays on its former scheduler, so only its first launch changes its
    // data.
    const bool has_started = std::ranges::any_of(
        draft_.reports.at(host).workloads_on(to.name),
        [&](const auto* line) { return line->resource == name && line->action != Report::Action::add; });
    // The ledger protects the data that the record knows.
    const bool is_recorded = ledger::find_workload(draft_.record.ledger, name) != nullptr;
    auto volumes = is_recorded ? Names() : to.workloads.at(name).volumes;
    for (const auto& relocation : scope_.intent.relocations) {
      if (relocation.action == model::Relocation::Action::leave &&
          std::ranges::count(relocation.from, from.name, &model::DataLocation::host) > 0) {
        volumes.erase(relocation.volume);
      }
    }
    if ((stops || !has_started) && !volumes.empty()) {
      draft_.guard_data("", volumes,
                        fmt::format("{} would run on {} without its data on {}", name, to.name, from.name));
    }
    if (stops) launch(to);  // it waits until the successor is healthy, even if that is up to date
  }

  /// Restarts the apps whose secrets change on an agent, which their scheduler cannot detect.
  void plan_restarts() {
    Names apps;
    for (const auto& host : cluster_.hosts) {
      if (const auto* agent = draft_.find<AgentReport>(host.name)) {
        for (const auto* entry : scope_.agent_secrets_on(host)) {
          if (std::ranges::count(agent->restarts, entry->app) > 0) apps.insert(entry->app);
        }
      }
    }
    for (const auto& app : apps) {
      for (const auto& launcher : cluster_.launchers) {
        if (!schema::traits_of(launcher.engine).uses_mesos || !launcher.workloads.contains(app)) continue;
        if (scope_.host_of(launcher).empty() || !scope_.includes(app)) {
          note(artifact::advice("app {0} has a new secret; restart it with `herdc restart {0}`", app));
          continue;
        }
        std::get<Launch>(launch(launcher).work).restarts.push_back(app);
        launch(launcher).details.push_back(app + ": restart with its new secrets");
      }
    }
  }

  Draft& draft_;
  const Scope& scope_;
  const Deployment& cluster_;
  std::map<std::string, Step> launches_;  ///< by scheduler
};

}  // namespace

void plan_launchers(Draft& draft) {
  LauncherPlanner(draft).run();
}

}  // namespace herdc::deploy
