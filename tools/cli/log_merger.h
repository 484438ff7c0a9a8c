#pragma once

#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <vector>

#include "tools/cli/log_time.h"

namespace herdc::cli {

/// Prints the lines of several logs in the order of their times, with a fixed amount of memory for each log.
///
/// Each log has a number and its own thread, which blocks while its buffer is full. The oldest line is
/// printed when no log is awaited, that is, when each has a full buffer or is complete. This also sorts the
/// lines of one log within its buffer, because Docker may store stdout and stderr slightly out of order.
class LogMerger {
 public:
  struct Output {
    std::function<void(std::size_t log, const std::string& line)> print;
    /// Is called for each awaited log if nothing has arrived for `patience`. It then counts as complete.
    std::function<void(std::size_t log)> report_late;
  };

  LogMerger(std::size_t log_count, std::chrono::seconds patience, Output output)
      : logs_(log_count), patience_(patience), output_(std::move(output)) {}

  /// Adds a line. Once all logs are complete, it is printed at once.
  void add(std::size_t log, LogTime time, std::string line);
  /// Records that a line has arrived which is not to be printed.
  void skip();
  /// Marks a log as complete, and waits until the others are too.
  void complete(std::size_t log);

 private:
  struct Log {
    std::size_t buffered_bytes = 0;
    bool is_complete = false;

    bool is_full() const { return buffered_bytes >= 256u << 10; }
    bool is_awaited() const { return !is_complete && !is_full(); }
  };
  struct Line {
    std::size_t log;
    std::string text;

    std::size_t bytes() const { return text.size() + 100; }  // with its node in the map
  };

  void print_oldest_lines();
  void wait_until(std::unique_lock<std::mutex>& lock, const std::function<bool()>& is_done);

  std::vector<Log> logs_;
  const std::chrono::seconds patience_;
  const Output output_;
  std::multimap<LogTime, Line> lines_;
  std::size_t progress_ = 0;  ///< changes whenever a line arrives or is printed
  std::mutex mutex_;
  std::condition_variable changed_;
};

}  // namespace herdc::cli
