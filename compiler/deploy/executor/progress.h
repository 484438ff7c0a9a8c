#pragma once

#include <atomic>
#include <mutex>

#include "compiler/deploy/executor/host_client.h"

namespace herdc::deploy {

/// Reports how the execution of a plan goes. Several threads may use it at once.
class Progress {
 public:
  Progress(Plan& plan, const EventSink& emit) : emit(emit), plan_(plan) {}

  const EventSink& emit;
  std::atomic<bool> has_failed = false;

  /// Returns whether no further step may start.
  bool must_stop() const;

  /// Announces a batch.
  void begin(const Batch& batch) const;
  /// Announces a step, and says what it waits for.
  void begin(const Step& step) const;
  void tell(Event::Type type, const Step& step, std::string message) const;
  /// Reports an error, with the log of `answer` unless that was interrupted.
  void fail(const std::string& host, const std::string& message, const Answer& answer);
  /// Adds a manual step to the plan.
  void note(const std::string& host, const std::string& text);
  /// Reports that a step was refused for now.
  void postpone(const Step& step, const std::string& reason);
  /// Reports the last reason why each unfinished step of `stage` was postponed, as an error.
  void give_up(const Stage& stage);

 private:
  std::mutex mutex_;  ///< guards the notes of the plan, and the reasons
  Plan& plan_;
  std::map<const Step*, std::string> reasons_;
};

/// Returns an event about a step, with its action as the message.
Event event_of(Event::Type type, const Step& step);

}  // namespace herdc::deploy
