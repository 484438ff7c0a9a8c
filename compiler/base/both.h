#pragma once

#include <atomic>
#include <functional>

namespace herdc {

/// Runs `here` on this thread and `beside` on another one, and waits for both. When there is no other thread
/// to be had, `beside` runs afterwards. Throws what one of them threw.
void both(const std::function<void()>& here, const std::function<void()>& beside);
/// The same where a thread is `worthwhile`; else one after the other.
void both_if(bool worthwhile, const std::function<void()>& here, const std::function<void()>& beside);

/// Says that a scope has ended, also when memory ran out in it: to the other thread, which goes on until
/// then.
struct AtEnd {
  std::atomic<bool>& done;
  ~AtEnd() { done = true; }
};

}  // namespace herdc
