#pragma once

#include <chrono>
#include <mutex>

#include "tools/deploy/executor/hosts.h"

namespace herdc::deploy {

/// Measures what the moves of a plan cost. Several threads may use it at once.
class MoveTimes {
 public:
  using Clock = std::chrono::steady_clock;

  /// Adds a line to the summary.
  void add(std::string line);
  /// Records that the services of `move` have been down since `start`.
  void begin_downtime(const DataMove& move, Clock::time_point start);
  /// Records that a step is done, which may end a downtime.
  void note_done(const Step& step);
  /// Returns the lines, and one for each downtime that has ended.
  Words summary();

 private:
  struct Downtime {
    const Deployment::Service* service;
    std::string host;
    Clock::time_point start;
    std::optional<Clock::time_point> end = {};
    std::optional<Clock::time_point> last_update = {};  ///< of any other service or proxy
  };

  std::mutex mutex_;
  Words lines_;
  std::vector<Downtime> downtimes_;
};

/// Formats the time between two points, such as "3.2 s".
std::string format_seconds(MoveTimes::Clock::time_point start, MoveTimes::Clock::time_point end);

}  // namespace herdc::deploy
