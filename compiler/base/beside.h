#pragma once

#include <cstddef>
#include <functional>

namespace herdc {

/// Work that goes on on another thread, from when this is made until it is waited for or ends.
///
/// The thread stays for the next work, and with it the memory that it has begun to use: what an ended one
/// leaves, the allocator searches again and again (docs/decisions/0182-threads-stay.md).
class Beside {
 public:
  static constexpr std::size_t usual_stack = 8u << 20;

  /// Begins at once, with a stack of at least so many bytes, if such a thread is to be had.
  explicit Beside(std::function<void()> work, std::size_t stack = usual_stack);
  Beside(const Beside&) = delete;
  Beside& operator=(const Beside&) = delete;
  /// Waits; what the work threw is dropped.
  ~Beside();

  /// Once. Throws what the work threw. False when there was no thread: then nothing has run.
  bool wait();

 private:
  class Thread;

  std::function<void()> work_;
  Thread* thread_;  ///< null when there was none, and after waiting
};

}  // namespace herdc
