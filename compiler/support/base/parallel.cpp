#include "compiler/support/base/parallel.h"

#include <pthread.h>

#include <algorithm>
#include <atomic>
#include <exception>
#include <list>
#include <thread>
#include <utility>

namespace herdc {
namespace {

/// The lowest address that this thread's stack may grow down to, or 0.
thread_local std::uintptr_t stack_limit = 0;

std::uintptr_t stack_pointer() {
  return reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0));
}

/// A thread that is joined on destruction. Uses pthreads because `std::thread` cannot set the stack size.
class Thread {
 public:
  Thread(std::size_t stack_bytes, const std::function<void()>& work)
      : work_(work), stack_bytes_(stack_bytes) {
    pthread_attr_t attributes;
    if (pthread_attr_init(&attributes) != 0) return;
    running_ = pthread_attr_setstacksize(&attributes, stack_bytes) == 0 &&
               pthread_create(&id_, &attributes, run, this) == 0;
    pthread_attr_destroy(&attributes);
  }
  Thread(const Thread&) = delete;
  Thread& operator=(const Thread&) = delete;
  ~Thread() {
    if (running_) pthread_join(id_, nullptr);
  }

  /// Waits for the work and rethrows its exception. Returns false if the thread could not be created.
  bool join() {
    if (!std::exchange(running_, false)) return false;
    pthread_join(id_, nullptr);
    if (exception_) std::rethrow_exception(exception_);
    return true;
  }

 private:
  static void* run(void* self) {
    auto& thread = *static_cast<Thread*>(self);
    constexpr std::size_t reserved = 1u << 20;  // for thread-local storage and the guard page
    stack_limit = stack_pointer() - thread.stack_bytes_ + reserved;
    try {
      thread.work_();
    } catch (...) {
      thread.exception_ = std::current_exception();
    }
    return nullptr;
  }

  const std::function<void()>& work_;
  std::size_t stack_bytes_;
  std::exception_ptr exception_;
  pthread_t id_{};
  bool running_ = false;
};

}  // namespace

void parallel_for(std::size_t count, const std::function<void(std::size_t)>& body) {
  constexpr std::size_t worker_stack_bytes = 64u << 20;
  // More threads would mostly contend for the same directory, and would need more file descriptors.
  static const std::size_t cpus = std::clamp(std::thread::hardware_concurrency(), 1u, 4u);
  std::atomic<std::size_t> next = 0;
  const std::function<void()> work = [&] {
    try {
      for (auto i = next++; i < count; i = next++) body(i);
    } catch (...) {
      next = count;
      throw;
    }
  };
  std::list<Thread> workers;
  while (workers.size() + 1 < std::min(count, cpus)) workers.emplace_back(worker_stack_bytes, work);
  work();
  for (auto& worker : workers) worker.join();
}

void parallel_for_batches(std::size_t count, const std::function<void(std::size_t, std::size_t)>& body) {
  constexpr std::size_t size = 256;
  parallel_for((count + size - 1) / size,
               [&](std::size_t i) { body(i * size, std::min(count, (i + 1) * size)); });
}

std::size_t stack_left() {
  return stack_limit == 0 ? 0 : stack_pointer() - std::min(stack_limit, stack_pointer());
}

bool run_on_new_thread(std::size_t stack_bytes, const std::function<void()>& work) {
  return Thread(stack_bytes, work).join();
}

}  // namespace herdc
