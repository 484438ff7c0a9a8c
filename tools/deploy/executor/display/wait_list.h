#pragma once

#include <chrono>
#include <map>

#include "tools/deploy/executor/events.h"

namespace herdc::deploy {

/// Keeps the waits in progress, and decides when each gets a line. Hosts with the same activity share a line.
/// The lines are not escaped yet.
class WaitList {
 public:
  using Clock = std::chrono::steady_clock;
  using Lines = std::vector<std::string>;

  /// Begins, changes or ends a wait, for an event of the type `activity`.
  void update(const Event& event, Clock::time_point now);

  /// Returns the lines to append to a log. A wait gets its first after two seconds. The pause until the next
  /// one grows from 10 to 60 seconds, unless its activity changes.
  Lines take_log_lines(Clock::time_point now);

  /// On a terminal, ssh or the command of a secret may be showing a prompt, which live lines would erase. So
  /// unless a step is in progress, only a wait with a detail has a live line, and the others are printed
  /// once.
  Lines take_terminal_lines(Clock::time_point now, bool has_steps);
  Lines live_lines(Clock::time_point now, bool has_steps) const;

  /// Forgets which lines have been printed, because a new heading has been.
  void begin_section() { printed_.clear(); }

 private:
  struct Entry {
    std::string id, host, activity, detail;
    Clock::time_point start;
  };
  using Selection = std::vector<const Entry*>;

  Selection select(const std::function<bool(const Entry&)>& is_wanted) const;
  Lines take(const Selection& selection, Clock::time_point now);
  static Lines format(const Selection& selection, Clock::time_point now, std::string_view ending);

  std::vector<Entry> entries_;  ///< the oldest first
  /// The time of the last line for each host and activity.
  std::map<std::pair<std::string, std::string>, Clock::time_point> printed_;
  Clock::time_point quiet_until_;
};

}  // namespace herdc::deploy
