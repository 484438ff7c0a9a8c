#include "compiler/deploy/executor/progress.h"

#include <fmt/format.h>

#include "compiler/deploy/executor/renderer.h"

namespace herdc::deploy {
namespace {

struct StepWording {
  const char* subject;   ///< null for the name of the step
  const char* heading;   ///< `{}` is the subject
  const char* activity;  ///< what a running step waits for
};
/// In the order of `Step::Kind`.
constexpr StepWording step_wordings[] = {
    {"ownership", "Take over the host", "recording the new owner"},
    {"files", "Deliver the files", "sending"},
    {"host setup", "Set up the host", "installing packages and settings"},
    {"images", "Deliver the images", "pulling"},
    {"proxies", "Restore the drained servers", "enabling the servers"},
    {nullptr, "Deploy {}", "updating, and waiting until it is healthy"},
    {nullptr, "Change the members of {}", "waiting for the ensemble"},
    {nullptr, "Remove {}", "stopping"},
    {nullptr, "Provision {}", "configuring, and waiting for the agent"},
    {"apps and jobs", "Launch the {}", "submitting, and waiting until the apps are healthy"},
    {"apps and jobs", "Remove the former {}", "stopping"},
    {nullptr, "Prune {}", "removing unused secrets"},
    {"cleanup", "Remove old images", "looking for old images"},
    {"host", "Mark the host", "recording its state"},
    {nullptr, "Update the drained hosts of {}", "waiting for the requests in progress and the health checks"},
    {"apps and jobs", "Reschedule the {}", "waiting for the scheduler"},
    {"apps and jobs", "Check the {}", "waiting until they are healthy"},
    {"host", "Reboot", "waiting until it is back"},
    {"os", "Download the image", "downloading and verifying"},
    {"os", "Reinstall", "waiting until the new system has booted"},
    {"host", "Deploy to the new system", "comparing it with the source"},
    {"host", "Retire", "deleting its secrets, units and rules"},
};
constexpr StepWording job_wording = {nullptr, "Run {}", "waiting until it has finished"};

constexpr StepWording restart_wording = {nullptr, "Restart {}",
                                         "restarting, and waiting until it is healthy"};
constexpr StepWording check_wording = {nullptr, "Check {}", "waiting until it is healthy"};

const StepWording& wording_of(const Step& step) {
  if (step.action == to_text(Report::Action::run)) return job_wording;
  if (step.action == to_text(Report::Action::restart)) return restart_wording;
  if (step.kind == Step::Kind::service && step.is_implied) return check_wording;
  return step_wordings[static_cast<int>(step.kind)];
}

}  // namespace

bool Progress::must_stop() const {
  return has_failed || platform::InterruptCounter::count() > 0;
}

void Progress::begin(const Batch& batch) const {
  const auto& first = *batch.front();
  Words places;
  for (const auto* step : batch) places.push_back(event_of(Event::Type::phase, *step).host);
  const auto heading =
      fmt::format(fmt::runtime(wording_of(first).heading), event_of(Event::Type::phase, first).resource);
  emit({Event::Type::phase, "", "", fmt::format("{} ({})", heading, list_hosts(places))});
}

void Progress::begin(const Step& step) const {
  tell(Event::Type::progress, step, wording_of(step).activity);
}

void Progress::tell(Event::Type type, const Step& step, std::string message) const {
  const auto about = event_of(type, step);
  emit({type, about.host, about.resource, std::move(message)});
}

void Progress::fail(const std::string& host, const std::string& message, const Answer& answer) {
  has_failed = true;
  if (!answer.is_lost() || platform::InterruptCounter::count() == 0) {
    emit({Event::Type::error, host, "", message, {answer.log.empty() ? answer.reason() : answer.log}});
  }
}

void Progress::note(const std::string& host, const std::string& text) {
  const std::lock_guard lock(mutex_);
  plan_.notes.push_back(host + ": " + text);
}

void Progress::postpone(const Step& step, const std::string& reason) {
  tell(Event::Type::waiting, step, reason);
  const std::lock_guard lock(mutex_);
  reasons_[&step] = reason;
}

void Progress::give_up(const Stage& stage) {
  Words reasons;
  for (const auto& step : stage) {
    if (!step.is_done) reasons.push_back(step.host + ": " + reasons_[&step]);
  }
  emit({Event::Type::error, "", "",
        stage.front().name + " is still waiting; see `herdc status` and `herdc logs`:", reasons});
}

Event event_of(Event::Type type, const Step& step) {
  using enum Step::Kind;
  const bool is_on_scheduler =
      step.kind == launch || step.kind == stop || step.kind == schedule || step.kind == settle;
  const auto* subject = wording_of(step).subject;
  return {type, is_on_scheduler ? step.name : step.host, subject == nullptr ? step.name : subject,
          step.action, step.details};
}

}  // namespace herdc::deploy
