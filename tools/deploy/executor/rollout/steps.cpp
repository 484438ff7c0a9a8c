#include "tools/deploy/executor/rollout/steps.h"

#include "compiler/support/base/assert.h"

namespace herdc::deploy {
namespace {

void conclude(Step& step, const Outcome& outcome, Progress& progress) {
  const auto& answer = outcome.answer;
  switch (outcome.state) {
    case Outcome::State::done:
      step.is_done = true;
      for (const auto& text : answer.notes) progress.note(step.host, text);
      progress.tell(step, Event::log(answer.log));
      return progress.tell(step, Event::done(step.action));
    case Outcome::State::on_trial:
      step.is_done = true;
      std::get<UpdateService>(step.work).wait = HealthWait::resumed;
      progress.tell(step, Event::log(answer.log));
      return progress.tell(step, Event::waiting(answer.reason()));
    case Outcome::State::postponed:
      progress.tell(step, Event::log(answer.log));
      return progress.postpone(step, answer.reason());
    case Outcome::State::failed:
      if (answer.is_lost()) progress.abandon(step.host);
      return progress.fail(step, answer);
    case Outcome::State::failed_alone:
      return progress.report_error(step, answer);
  }
}

}  // namespace

Outcome Outcome::of(Answer answer) {
  return {answer.ok() ? State::done : State::failed, std::move(answer)};
}

Outcome Outcome::repeating_if_waiting(Answer answer) {
  if (answer.is_waiting()) return {State::postponed, std::move(answer)};
  return of(std::move(answer));
}

Outcome Outcome::accepting_manual_steps(Answer answer) {
  if (answer.is_waiting() && !answer.notes.empty()) return {State::done, std::move(answer)};
  return of(std::move(answer));
}

void for_each_step(const Batch& batch, const Rollout& rollout, const std::function<void(Step&)>& body) {
  platform::for_each_concurrently(batch.size(), rollout.hosts.settings.parallel,
                                  [&](std::size_t i) { body(*batch[i]); });
}

void run_step(Step& step, Rollout& rollout, int tolerated_interrupts) {
  HERDC_ASSERT(!step.is_done, "a finished step must not run again");
  rollout.progress.begin(step);
  const auto host = HostClient(rollout.hosts, step.host).tolerating(tolerated_interrupts);
  const auto outcome =
      std::visit([&](const auto& work) { return run(work, {step, host, rollout}); }, step.work);
  conclude(step, outcome, rollout.progress);
  if (outcome.state == Outcome::State::done) rollout.move_times.note_done(step);
}

void run_steps(const Batch& batch, Rollout& rollout, int tolerated_interrupts) {
  for_each_step(batch, rollout, [&](Step& step) {
    if (!rollout.progress.must_stop()) run_step(step, rollout, tolerated_interrupts);
  });
}

}  // namespace herdc::deploy
