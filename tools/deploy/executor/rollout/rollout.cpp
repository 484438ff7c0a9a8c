#include "tools/deploy/executor/rollout/rollout.h"

#include <ranges>

#include "compiler/support/base/assert.h"
#include "tools/deploy/executor/rollout/gate.h"
#include "tools/deploy/executor/rollout/steps.h"
#include "tools/deploy/planner/trials.h"

namespace herdc::deploy {
namespace {

/// The pause between stalled rounds grows with the time waited, from this to a tenth of the time limit.
constexpr std::chrono::milliseconds first_pause(500);

/// Runs a batch, unless an earlier update has crashed or the gate objects.
void offer_batch(const Batch& batch, const Stage& stage, Rollout& rollout) {
  const Step& first = *batch.front();
  rollout.updates.recheck_before(batch);
  if (rollout.progress.must_stop()) return;
  if (const auto objection = find_gate_objection(rollout.hosts, stage, first); !objection.empty()) {
    return rollout.progress.postpone(first, objection);
  }
  rollout.progress.begin(batch);
  std::visit([&](const auto& work) { run_batch(work, batch, rollout); }, first.work);
}

/// Repeats rounds until all steps are done. Fails the deployment if none finishes within the time limit.
void run_stage(Stage& stage, Rollout& rollout) {
  HERDC_ASSERT(!stage.empty(), "a stage must have a step");
  using Clock = std::chrono::steady_clock;
  const std::chrono::milliseconds limit = std::chrono::seconds(rollout.hosts.settings.wait_seconds);
  const auto count_done = [&] { return std::ranges::count_if(stage, &Step::is_done); };
  auto last_progress = Clock::now();
  int stalled = 0;
  while (count_done() < std::ssize(stage) && !rollout.progress.must_stop()) {
    if (rollout.failed_launches.skip(stage.front())) return;
    // The round after the first stalled one offers further steps, so only later ones mean waiting.
    if (stalled > 1) {
      const auto waited = std::chrono::ceil<std::chrono::milliseconds>(Clock::now() - last_progress);
      if (waited >= limit) return rollout.progress.give_up(stage);
      platform::pause(std::min(limit / 10, std::max(first_pause, waited)));
    }

    const auto done_before = count_done();
    for (const auto& batch : next_round(stage, stalled > 0)) {
      if (!rollout.progress.must_stop()) offer_batch(batch, stage, rollout);
    }
    stalled = count_done() == done_before ? stalled + 1 : 0;
    if (stalled == 0) last_progress = Clock::now();
  }
}

/// Runs the steps that are on trial and `selected` again, which commits or rolls back each.
void judge_trials(Rollout& rollout, const std::function<bool(const Step&)>& selected) {
  for (auto& step : rollout.plan.stages | std::views::join) {
    if (!is_on_trial(step) || was_interrupted() || !selected(step)) continue;
    rollout.progress.begin(Batch{&step});
    step.is_done = false;
    run_step(step, rollout);
    step.as<UpdateService>()->wait = HealthWait::full;
  }
}

/// Ends the trials after a failure. A new container has nothing to roll back to, and the session restores a
/// project that was being adopted.
void abandon_trials(Rollout& rollout) {
  judge_trials(rollout, [&](const Step& step) {
    return !update_of(step).adopts && step.action != to_text(Report::Action::add) &&
           !rollout.progress.abandoned_hosts().contains(step.host);
  });
  for (auto& step : rollout.plan.stages | std::views::join) {
    if (is_on_trial(step)) step.is_done = false;
    if (follows_failed_trial(rollout.plan, step) && update_of(step).stops && !update_of(step).adopts &&
        !was_interrupted()) {
      rollout.updates.roll_back(step);
    }
  }
}

/// Returns whether a step updates a job or the monitoring, which can take long but serves no request.
bool is_background_update(const Step& step) {
  const auto* update = step.as<UpdateService>();
  return update != nullptr && (update->service->job || update->service->is_monitoring);
}

/// Returns the first stage of the background updates that follow all other updates, or null.
const Stage* first_trailing_stage(const Plan& plan) {
  const Stage* first = nullptr;
  for (const auto& stage : plan.stages | std::views::reverse) {
    if (is_background_update(stage.front())) {
      first = &stage;
    } else if (stage.front().is<UpdateService, Launch>()) {
      return first;
    }
  }
  return nullptr;
}

void announce_routes(const Rollout& rollout) {
  if (rollout.hooks.on_serving && !rollout.failed_launches.any()) rollout.hooks.on_serving();
}

/// Checks that each updated container has kept running, and that the routes work.
bool verify_result(const Rollout& rollout) {
  if (rollout.progress.must_stop()) return false;
  rollout.updates.watch([&] { announce_routes(rollout); });
  rollout.updates.recheck_all(rollout.hooks.examine_finally);
  if (rollout.progress.must_stop() || rollout.failed_launches.any()) return false;
  rollout.routes.verify_all();
  return !rollout.progress.must_stop();
}

void roll_back(Rollout& rollout) {
  undo_handovers(rollout);  // first, because that ends an outage
  abandon_trials(rollout);
  if (const auto parties = rollout.updates.roll_back_unreachable(); !parties.empty()) {
    undo_handovers(rollout, parties);
  }
  note_held_routes(rollout);
}

}  // namespace

RolloutResult execute(Plan& plan, const Hosts& hosts, ImageArchives& archives, const EventSink& emit,
                      const Hooks& hooks) {
  HERDC_ASSERT(plan.refusals.empty(), "a plan that is refused must not run");
  Rollout rollout{hosts, plan, archives, hooks, emit};
  const auto may_continue = [&] { return !rollout.progress.must_stop(); };
  const auto* trailing = first_trailing_stage(plan);
  for (auto& stage : plan.stages) {
    judge_trials(rollout, [&](const Step& trial) { return may_continue() && needs_health(stage, trial); });
    if (&stage == trailing && may_continue() && rollout.routes.are_serving()) announce_routes(rollout);
    run_stage(stage, rollout);
  }
  judge_trials(rollout, [&](const Step&) { return may_continue(); });

  const bool has_succeeded = verify_result(rollout);
  conclude_moves(rollout, has_succeeded);
  if (!has_succeeded) roll_back(rollout);
  const auto is_finished = [](const Stage& stage) { return std::ranges::all_of(stage, &Step::is_done); };
  HERDC_ASSERT(!has_succeeded || std::ranges::all_of(plan.stages, is_finished),
               "a rollout succeeds only if all steps are done");
  return {has_succeeded, rollout.progress.abandoned_hosts()};
}

}  // namespace herdc::deploy
