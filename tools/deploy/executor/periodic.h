#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <thread>

namespace herdc::deploy {

/// Calls `action` in a new thread after each `period`. Destroying the result ends that, and waits only for a
/// call that is in progress.
inline std::jthread repeat_every(std::chrono::milliseconds period, std::function<void()> action) {
  return std::jthread([period, action = std::move(action)](const std::stop_token& stop) {
    std::mutex mutex;
    std::unique_lock lock(mutex);
    const auto is_stopped = [&] { return stop.stop_requested(); };
    while (!std::condition_variable_any().wait_for(lock, stop, period, is_stopped)) action();
  });
}

}  // namespace herdc::deploy
