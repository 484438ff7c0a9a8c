// The steps for the services, proxies and jobs that run on hosts.

#include <fmt/format.h>

#include "tools/deploy/executor/rollout/steps.h"
#include "tools/deploy/planner/trials.h"

namespace herdc::deploy {
namespace {

/// Starts the new version beside the present one, for the steps that need it.
Traffic::Surges start_surges(const Batch& batch, Rollout& rollout) {
  std::mutex mutex;
  Traffic::Surges surges;
  for_each_step(batch, rollout, [&](const Step& step) {
    const auto& update = update_of(step);
    if (!update.surges) return;
    rollout.progress.tell(step,
                          Event::progress("starting the new container, and waiting until it is healthy"));
    const auto answer = HostClient(rollout.hosts, step.host).start_surge(script_of(update));
    if (!answer.ok()) return rollout.progress.fail(step, answer);
    const std::lock_guard lock(mutex);
    if (answer.service && !answer.service->endpoints.empty()) surges[step.host] = answer.service->endpoints;
  });
  return surges;
}

/// Removes the surge containers, unless a proxy may still have no other server.
void end_surges(const Batch& batch, const Traffic::Resumed& resumed, Rollout& rollout) {
  for_each_step(batch, rollout, [&](const Step& step) {
    const auto& update = update_of(step);
    if (!update.surges || update.has_promoted) return;
    const auto host = HostClient(rollout.hosts, step.host).tolerating(1);
    if (!resumed.is_complete || !host.end_surge(script_of(update)).ok()) {
      rollout.progress.note(
          step.host, fmt::format("a temporary container of {} may be left; the next deployment removes it",
                                 step.name()));
    }
  });
}

/// Rolls back each container that a batch has replaced.
void roll_back_replaced(const Batch& batch, const Rollout& rollout) {
  for (auto* step : batch) {
    if (step->is_done && update_of(*step).stops) rollout.updates.roll_back(*step);
  }
}

/// Rolls back each update of a healthy proxy that has broken a route.
void verify_proxies(const Batch& batch, const Rollout& rollout) {
  for (auto* step : batch) {
    const auto& update = update_of(*step);
    if (!step->is_done || update.is_urgent || update.is_parallel || rollout.progress.must_stop()) continue;
    if (update.precedes_targets) continue;  // `ConfirmRoutes` checks it
    if (rollout.routes.has_broken_route(*update.service, step->host)) rollout.updates.roll_back(*step);
  }
}

/// Waits for the first certificates of a proxy, so that they can pass their check after the deployment. Each
/// proxy with `tls` has a settings file.
void await_certificates(const Deployment::Service& service, const Attempt& attempt) {
  if (std::ranges::count(service.files, "haproxy/" + service.name + ".settings") == 0) return;
  attempt.rollout.progress.tell(attempt.step, Event::progress("waiting for its certificates"));
  attempt.host.await_certificates(service);
}

}  // namespace

// --- Updating ---

void run_batch(const UpdateService&, const Batch& batch, Rollout& rollout) {
  for (auto* step : batch) step->as<UpdateService>()->wait = choose_health_wait(rollout.plan, *step);
  const auto surges = start_surges(batch, rollout);
  const auto drained = rollout.traffic.drain(batch, surges);
  if (drained.may_stop) run_steps(batch, rollout, drained.tolerated_interrupts());
  const auto resumed = rollout.traffic.resume(batch, drained);
  end_surges(batch, resumed, rollout);

  if (resumed.is_rejected) roll_back_replaced(batch, rollout);
  verify_proxies(batch, rollout);
}

/// The script itself restores the previous container if the new one does not become healthy.
Outcome run(const UpdateService& update, const Attempt& attempt) {
  if (auto answer = forget_migrations(update.migrations, 0, attempt.rollout.hosts); !answer.ok()) {
    return Outcome::of(answer);
  }
  Words options;
  if (!update.last_success.empty()) options.push_back("--last-success=" + update.last_success);
  if (update.lacks_quorum) options.emplace_back("--lacks-quorum");
  const auto host = attempt.host.with_options(options);
  const auto answer = host.update(script_of(update), {.is_kept = update.surges}, update.wait);
  const auto& action = attempt.step.action;
  const bool cannot_roll_back =
      action == to_text(Report::Action::run) || action == to_text(Report::Action::add);
  attempt.step.is_partly_done = answer.is_lost() || answer.is_waiting() || (!answer.ok() && cannot_roll_back);
  if (answer.is_waiting() && update.wait == HealthWait::resumed) return Outcome::of(answer);
  if (answer.is_waiting() && update.wait != HealthWait::full && answer.service &&
      answer.service->unfinished) {
    return {Outcome::State::on_trial, answer};
  }
  if (!answer.ok()) return Outcome::repeating_if_waiting(answer);
  attempt.step.as<UpdateService>()->has_promoted = answer.service && answer.service->promoted;
  if (!update.keeps_version) await_certificates(*update.service, attempt);
  if (answer.service && answer.service->running) attempt.rollout.updates.add(attempt.step, *answer.service);
  return Outcome::of(answer);
}

Outcome run(const AwaitService& wait, const Attempt& attempt) {
  return Outcome::repeating_if_waiting(
      attempt.host.update({.service = *wait.service, .is_deployed = true}, {}));
}

Outcome run(const KeepStopped& stop, const Attempt& attempt) {
  return Outcome::of(attempt.host.keep_stopped(*stop.service));
}

Outcome run(const ChangeMembers& change, const Attempt& attempt) {
  return Outcome::repeating_if_waiting(attempt.host.change_members(*change.service));
}

// --- Removing ---

void run_batch(const RemoveService&, const Batch& batch, Rollout& rollout) {
  const auto drained = rollout.traffic.drain(batch);
  if (drained.may_stop) run_steps(batch, rollout, drained.tolerated_interrupts());
  rollout.traffic.resume(batch, drained);
}

Outcome run(const RemoveService& removal, const Attempt& attempt) {
  return Outcome::repeating_if_waiting(attempt.host.remove_service(removal.name));
}

// --- The servers of proxies ---

Outcome run(const RestoreServers&, const Attempt& attempt) {
  const auto answer = attempt.host.resume({});
  // A server that is still down has a step of its service.
  return {answer.has_resumed() ? Outcome::State::done : Outcome::State::failed, answer};
}

Outcome run(const GiveLogin& login, const Attempt& attempt) {
  return Outcome::of(attempt.host.give_login(*login.proxy));
}

Outcome run(const ExcludeHosts& exclusion, const Attempt& attempt) {
  return Outcome::of(attempt.host.exclude(*exclusion.proxy, exclusion.hosts));
}

}  // namespace herdc::deploy
