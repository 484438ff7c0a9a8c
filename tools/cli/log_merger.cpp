#include "tools/cli/log_merger.h"

#include <algorithm>

namespace herdc::cli {

void LogMerger::add(std::size_t log, LogTime time, std::string line) {
  std::unique_lock lock(mutex_);
  const auto added = lines_.emplace(time, Line{log, std::move(line)});
  logs_[log].buffered_bytes += added->second.bytes();
  ++progress_;
  print_oldest_lines();
  wait_until(lock, [&] { return !logs_[log].is_full(); });
}

void LogMerger::skip() {
  const std::lock_guard lock(mutex_);
  ++progress_;
}

void LogMerger::complete(std::size_t log) {
  std::unique_lock lock(mutex_);
  logs_[log].is_complete = true;
  print_oldest_lines();
  changed_.notify_all();
  wait_until(lock, [&] { return std::ranges::all_of(logs_, &Log::is_complete); });
}

void LogMerger::print_oldest_lines() {
  while (!lines_.empty() && std::ranges::none_of(logs_, &Log::is_awaited)) {
    const auto line = std::move(lines_.extract(lines_.begin()).mapped());
    logs_[line.log].buffered_bytes -= line.bytes();
    output_.print(line.log, line.text);
    ++progress_;
    changed_.notify_all();
  }
}

// A host that does not answer must not hide the logs of the others.
void LogMerger::wait_until(std::unique_lock<std::mutex>& lock, const std::function<bool()>& is_done) {
  for (auto before = progress_; !changed_.wait_for(lock, patience_, is_done); before = progress_) {
    if (progress_ != before) continue;
    for (std::size_t log = 0; log < logs_.size(); ++log) {
      if (!logs_[log].is_awaited()) continue;
      logs_[log].is_complete = true;
      output_.report_late(log);
    }
    print_oldest_lines();
    changed_.notify_all();
  }
}

}  // namespace herdc::cli
