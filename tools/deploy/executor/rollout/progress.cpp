#include "tools/deploy/executor/rollout/progress.h"

#include <fmt/format.h>

#include "tools/deploy/executor/display/renderer.h"

namespace herdc::deploy {
namespace {

struct Wording {
  const char* subject;   ///< null for the name of the step
  const char* heading;   ///< `{}` is the subject
  const char* activity;  ///< what a running step waits for
};

/// In the order of `Work`.
constexpr Wording wordings[] = {
    {"ownership", "Take over the host", "recording the new owner"},
    {"files", "Deliver the files", "sending"},
    {"host setup", "Set up the host", "installing packages and settings"},
    {encryption_subject, "Connect the hosts", "exchanging the keys, and waiting for the handshakes"},
    {encryption_subject, "Switch the encryption off", "removing the tunnel"},
    {"images", "Deliver the images", "pulling"},
    {"proxies", "Restore the drained servers", "enabling the servers"},
    {nullptr, "Deploy {}", "updating, and waiting until it is healthy"},
    {nullptr, "Check {}", "waiting until it is healthy"},
    {nullptr, "Change the members of {}", "waiting for the ensemble"},
    {nullptr, "Remove {}", "stopping"},
    {nullptr, "Provision {}", "configuring, and waiting for the agent"},
    {"apps and jobs", "Launch the {}", "submitting, and waiting until the apps are healthy"},
    {"apps and jobs", "Remove the former {}", "stopping"},
    {nullptr, "Prune {}", "removing unused secrets"},
    {"adopted containers", "Remove the {}", "removing"},
    {"cleanup", "Remove old images", "looking for old images"},
    {"host", "Mark the host", "recording its state"},
    {nullptr, "Update the drained hosts of {}", "waiting for the requests in progress and the health checks"},
    {"apps and jobs", "Reschedule the {}", "waiting for the scheduler"},
    {"apps and jobs", "Reschedule the {}", "waiting for the scheduler"},
    {"apps and jobs", "Check the {}", "waiting until they are healthy"},
    {"host", "Reboot", "waiting until it is back"},
    {"os", "Download the image", "downloading and verifying"},
    {"os", "Reinstall", "waiting until the new system has booted"},
    {"host", "Deploy to the new system", "comparing it with the source"},
    {"host", "Retire", "deleting its secrets, units and rules"},
    {nullptr, "Stop {}", "stopping"},
    {nullptr, "Hold the moving routes of {}", "changing the proxy"},
    {nullptr, "Confirm the routes of {}", "waiting for the health checks and the previous connections"},
    {nullptr, "Stop {}", "stopping"},
    {"first copy", "Make the {}", "checking the volumes and the free space"},
    {"volumes", "Switch to the new {}", "checking the volumes"},
    {nullptr, "Stop the outdated {}", "stopping, and marking its data as old"},
    {"old copy", "Delete the {}", "deleting"},
    {encryption_subject, "Disconnect the retired hosts", "removing their keys"},
    {nullptr, "Give {} the new password of Marathon", "changing the proxy"},
};
static_assert(std::size(wordings) == std::variant_size_v<Work>);

constexpr Wording job_wording = {nullptr, "Run {}", "waiting until it has finished"};
constexpr Wording restart_wording = {nullptr, "Restart {}", "restarting, and waiting until it is healthy"};
constexpr Wording restore_wording = {"backup", "Find the {}", "checking the volumes"};
constexpr Wording trial_wording = {nullptr, "Check {}", "waiting until it is healthy"};

const Wording& wording_of(const Step& step) {
  if (const auto* update = step.as<UpdateService>();
      update != nullptr && update->wait == HealthWait::resumed) {
    return trial_wording;
  }
  if (step.is<UpdateService>() && step.action == to_text(Report::Action::run)) return job_wording;
  if (step.is<UpdateService>() && step.action == to_text(Report::Action::restart)) return restart_wording;
  if (step.is<PrepareMove>() && step.as<PrepareMove>()->move.is_restore()) return restore_wording;
  return wordings[step.work.index()];
}

void add_once(Words& words, const std::string& word) {
  if (std::ranges::count(words, word) == 0) words.push_back(word);
}

}  // namespace

bool was_interrupted() {
  return platform::InterruptCounter::count() > 0;
}

void Progress::begin(const Batch& batch) const {
  Words subjects, places;
  for (const auto* step : batch) {
    add_once(subjects, subject_of(*step));
    add_once(places, place_of(*step));
  }
  // Of several services, one may be restarted and another one added.
  const auto& wording =
      subjects.size() == 1 ? wording_of(*batch.front()) : wordings[batch.front()->work.index()];
  const auto heading = fmt::format(fmt::runtime(wording.heading), join(subjects, ", "));
  emit(Event::phase(fmt::format("{} ({})", heading, list_hosts(places))));
}

void Progress::begin(const Step& step) const {
  tell(step, Event::progress(wording_of(step).activity));
}

void Progress::tell(const Step& step, Event event) const {
  emit(about_step(step, std::move(event)));
}

void Progress::note(const std::string& host, const std::string& text) {
  const std::lock_guard lock(mutex_);
  plan_.notes.emplace_back(host, text);
}

void Progress::report_error(const Step& step, const Answer& answer) const {
  report_error(Event::error(step.action + " failed").on(step.host).about(subject_of(step)), answer);
}

void Progress::report_error(Event error, const Answer& answer) const {
  if (answer.is_lost() && was_interrupted()) return;
  error.details = {answer.log.empty() ? answer.reason() : answer.log};
  emit(error);
}

void Progress::fail(const Step& step, const Answer& answer) {
  has_failed_ = true;
  report_error(step, answer);
}

void Progress::fail(const std::string& host, const std::string& message, const Answer& answer) {
  has_failed_ = true;
  report_error(Event::error(message).on(host), answer);
}

void Progress::fail(const std::string& host, const std::string& message) {
  has_failed_ = true;
  emit(Event::error(message).on(host));
}

void Progress::postpone(const Step& step, const std::string& reason) {
  tell(step, Event::waiting(reason));
  const std::lock_guard lock(mutex_);
  reasons_[&step] = reason;
}

void Progress::give_up(const Stage& stage) {
  has_failed_ = true;
  const std::lock_guard lock(mutex_);
  std::map<std::string, Remarks> reasons;  // by name
  for (const auto& step : stage) {
    if (!step.is_done) reasons[step.name()].emplace_back(step.host, reasons_[&step]);
  }
  for (const auto& [name, failures] : reasons) {
    emit(Event::failure_list(name + " is still waiting; see `herdc status` and `herdc logs`:", failures));
  }
}

void Progress::abandon(const std::string& host) {
  const std::lock_guard lock(mutex_);
  abandoned_.insert(host);
}

Names Progress::abandoned_hosts() {
  const std::lock_guard lock(mutex_);
  return abandoned_;
}

std::string place_of(const Step& step) {
  return step.launcher() != nullptr ? step.name() : step.host;
}

std::string subject_of(const Step& step) {
  const auto* subject = wording_of(step).subject;
  return subject == nullptr ? step.name() : subject;
}

Event about_step(const Step& step, Event event) {
  return std::move(event).on(place_of(step)).about(subject_of(step));
}

}  // namespace herdc::deploy
