#pragma once

#include <atomic>
#include <mutex>

#include "tools/deploy/executor/host_client.h"

/// The events and the failure state that all steps of a rollout share.
namespace herdc::deploy {

/// Returns whether the command has received an interrupt, such as Ctrl-C.
bool was_interrupted();

/// Reports how the execution of a plan goes. Several threads may use it at once.
class Progress {
 public:
  Progress(Plan& plan, const EventSink& emit) : emit(emit), plan_(plan) {}

  const EventSink& emit;

  bool has_failed() const { return has_failed_; }
  /// Returns whether no further step may start.
  bool must_stop() const { return has_failed_ || was_interrupted(); }

  /// Announces a batch.
  void begin(const Batch& batch) const;
  /// Announces a step, and says what it waits for.
  void begin(const Step& step) const;
  /// Emits an event about a step.
  void tell(const Step& step, Event event) const;
  /// Adds a manual step to the plan.
  void note(const std::string& host, const std::string& text);

  /// Reports that a step has failed, with the log of `answer` unless that was interrupted. The deployment
  /// continues.
  void report_error(const Step& step, const Answer& answer) const;
  /// Each reports an error that ends the deployment.
  void fail(const Step& step, const Answer& answer);
  void fail(const std::string& host, const std::string& message, const Answer& answer);
  void fail(const std::string& host, const std::string& message);

  /// Reports that a step was refused for now.
  void postpone(const Step& step, const std::string& reason);
  /// Reports the last reason why each unfinished step of `stage` was postponed, as an error.
  void give_up(const Stage& stage);

  /// Records that a host may still be running a step.
  void abandon(const std::string& host);
  Names abandoned_hosts();

 private:
  void report_error(Event error, const Answer& answer) const;

  std::atomic<bool> has_failed_ = false;
  std::mutex mutex_;  ///< guards the notes of the plan, and the members below
  Plan& plan_;
  std::map<const Step*, std::string> reasons_;
  Names abandoned_;
};

/// Returns where a step works, for display: its scheduler, or else its host.
std::string place_of(const Step& step);

/// Returns what a step works on, for display: "web" or "images".
std::string subject_of(const Step& step);

/// Returns `event` with the place and the subject of a step.
Event about_step(const Step& step, Event event);

}  // namespace herdc::deploy
