// The steps for schedulers, their agents, and their apps and jobs.

#include <ranges>

#include "compiler/formats/artifact/advice.h"
#include "tools/deploy/executor/rollout/steps.h"

namespace herdc::deploy {
namespace {

/// Returns a handler that shows the log of a launcher as the progress of its step.
HostClient::LogHandler show_log(const Attempt& attempt) {
  return [&attempt](std::string_view line) {
    // Indented lines repeat the plan, or are the details of an error.
    if (!line.starts_with(' ') && !line.ends_with(": keep")) {
      attempt.rollout.progress.tell(attempt.step, Event::progress(std::string(line)));
    }
  };
}

/// Prepares the other hosts of a launcher to report on its scheduler. They are fallbacks, so an error there
/// does not fail the deployment.
void enable_fallbacks(const Deployment::Launcher& launcher, const Attempt& attempt) {
  const auto& hosts = attempt.rollout.hosts;
  for (const auto& other : launcher.hosts) {
    if (other != attempt.step.host && hosts.scope.hosts.contains(other)) {
      HostClient(hosts, other).enable_launcher(launcher);
    }
  }
}

/// Returns a pool whose selected agents all wait for a manual step, if there is one. The new apps may need
/// its change, and would then find no agent.
std::optional<std::string> find_waiting_pool(const Rollout& rollout) {
  std::map<std::string, Names> waiting_agents;
  for (const auto& step : rollout.plan.stages | std::views::join) {
    const auto* provision = std::get_if<ProvisionAgent>(&step.work);
    if (provision != nullptr && provision->is_waiting) waiting_agents[provision->pool].insert(step.host);
  }
  const auto& scope = rollout.hosts.scope;
  for (const auto& host : scope.cluster.hosts) {
    const auto pool = waiting_agents.find(host.group);
    if (pool != waiting_agents.end() && scope.hosts.contains(host.name) &&
        !pool->second.contains(host.name)) {
      waiting_agents.erase(pool);
    }
  }
  if (waiting_agents.empty()) return std::nullopt;
  return waiting_agents.begin()->first;
}

}  // namespace

// --- Agents ---

Outcome run(const ProvisionAgent&, const Attempt& attempt) {
  const auto answer = attempt.host.provision_agent();
  std::get<ProvisionAgent>(attempt.step.work).is_waiting = answer.is_waiting();
  return Outcome::accepting_manual_steps(answer);
}

Outcome run(const PruneAgent&, const Attempt& attempt) {
  return Outcome::accepting_manual_steps(attempt.host.prune_agent());
}

Outcome run(const MarkAgent& mark, const Attempt& attempt) {
  return Outcome::of(attempt.host.mark_agent(*mark.launcher, mark.agent, mark.state));
}

// --- Apps and jobs ---

Outcome run(const Launch& launch, const Attempt& attempt) {
  if (const auto pool = find_waiting_pool(attempt.rollout)) {
    return Outcome::of(Answer::failure(artifact::advice(
        "no agent of {} has received its change, so nothing was launched; do their manual steps, or "
        "pass `--limit {}` to launch without that change",
        *pool, "!" + *pool)));
  }
  const auto answer = attempt.host.launch(*launch.launcher, launch.restarts, show_log(attempt));
  attempt.step.is_partly_done = !answer.ok();
  if (answer.ok()) enable_fallbacks(*launch.launcher, attempt);
  if (answer.ok() || answer.is_lost()) return Outcome::of(answer);
  attempt.rollout.failed_launches.add(*launch.launcher, answer.report);
  return {Outcome::State::failed_alone, answer};
}

void run_batch(const StopWorkloads&, const Batch& batch, Rollout& rollout) {
  rollout.traffic.hand_over(*batch.front());
  run_steps(batch, rollout);
}

Outcome run(const StopWorkloads& stop, const Attempt& attempt) {
  const auto answer = stop.prunes
                          ? attempt.host.prune_workloads(*stop.launcher, show_log(attempt))
                          : attempt.host.remove_workloads(*stop.launcher, stop.ids, show_log(attempt));
  if (answer.ok()) enable_fallbacks(*stop.launcher, attempt);
  return Outcome::of(answer);
}

Outcome run(const RestartApp& restart, const Attempt& attempt) {
  return Outcome::of(attempt.host.restart_app(*restart.launcher, restart.app));
}

Outcome run(const AwaitApps& wait, const Attempt& attempt) {
  const auto answer = attempt.host.probe_launcher(*wait.launcher);
  const auto apps = answer.report.workloads_on(wait.launcher->name);
  for (const auto& name : wait.apps) {
    const auto app = std::ranges::find(apps, name, &Report::resource);
    if (answer.ok() && (app == apps.end() || !(*app)->is_healthy())) {
      return Outcome::repeating_if_waiting(Answer::waiting(name + " is not healthy"));
    }
  }
  // The notes of a probe are no manual steps.
  return Outcome::repeating_if_waiting({.status = answer.status, .log = answer.log});
}

}  // namespace herdc::deploy
