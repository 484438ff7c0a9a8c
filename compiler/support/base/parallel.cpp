#include "compiler/support/base/parallel.h"

#include <pthread.h>
#include <sys/resource.h>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <exception>
#include <list>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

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

/// One call of `parallel_for`.
struct Loop {
  const std::size_t count;
  const std::function<void(std::size_t)>& body;
  std::atomic<std::size_t> next = 0;
  // These need the lock of the pool.
  std::size_t threads = 0;  ///< that are in `run`
  std::exception_ptr exception = {};

  bool has_work() const { return next < count; }

  /// Calls `body` until no index is left. Returns its exception, or null.
  std::exception_ptr run() {
    try {
      for (auto i = next++; i < count; i = next++) body(i);
      return {};
    } catch (...) {
      next = count;
      return std::current_exception();
    }
  }
};

/// The threads that help with loops. They live as long as the process, because each new thread would have to
/// fault in a stack and a heap of its own.
class ThreadPool {
 public:
  static ThreadPool& instance() {
    static auto& pool = *new ThreadPool;  // never destroyed, since its threads never end
    return pool;
  }

  /// Runs `loop` on this thread and on the idle workers, and waits for all of them.
  void run(Loop& loop) {
    std::unique_lock lock(mutex_);
    loops_.push_back(&loop);
    has_loop_.notify_all();
    join(loop, lock);
    has_left_loop_.wait(lock, [&] { return loop.threads == 0; });
    std::erase(loops_, &loop);
  }

 private:
  ThreadPool() {
    constexpr std::size_t stack_bytes = 64u << 20;
    // More threads would mostly contend for the same directory, and would need more file descriptors.
    const std::size_t cpus = std::clamp(std::thread::hardware_concurrency(), 1u, 4u);
    while (workers_.size() + 1 < cpus) workers_.emplace_back(stack_bytes, serve_);
  }

  void serve() {
    std::unique_lock lock(mutex_);
    while (true) {
      const auto open = std::ranges::find_if(loops_, &Loop::has_work);
      if (open == loops_.end()) {
        has_loop_.wait(lock);
      } else {
        join(**open, lock);
      }
    }
  }

  void join(Loop& loop, std::unique_lock<std::mutex>& lock) {
    ++loop.threads;
    lock.unlock();
    auto exception = loop.run();
    lock.lock();
    if (exception) loop.exception = std::move(exception);
    if (--loop.threads == 0) has_left_loop_.notify_all();
  }

  std::mutex mutex_;
  std::condition_variable has_loop_, has_left_loop_;
  std::vector<Loop*> loops_;
  const std::function<void()> serve_ = [this] { serve(); };
  std::list<Thread> workers_;
};

}  // namespace

void parallel_for(std::size_t count, const std::function<void(std::size_t)>& body) {
  if (count == 0) return;
  if (count == 1) return body(0);
  Loop loop{count, body};
  ThreadPool::instance().run(loop);
  if (loop.exception) std::rethrow_exception(loop.exception);
}

void parallel_for_batches(std::size_t count, const std::function<void(std::size_t, std::size_t)>& body) {
  constexpr std::size_t size = 256;
  parallel_for((count + size - 1) / size,
               [&](std::size_t i) { body(i * size, std::min(count, (i + 1) * size)); });
}

std::size_t stack_left() {
  return stack_limit == 0 ? 0 : stack_pointer() - std::min(stack_limit, stack_pointer());
}

void run_concurrently(const std::function<void()>& first, const std::function<void()>& second) {
  // Under `ulimit -v`, a second stack may fit, and then leave no room for the heap.
  rlimit address_space{};
  const bool is_unlimited =
      getrlimit(RLIMIT_AS, &address_space) == 0 && address_space.rlim_cur == RLIM_INFINITY;
  constexpr std::size_t unit = 1u << 20;  // some systems accept only whole pages
  Thread other(is_unlimited ? stack_left() / unit * unit : 0, second);  // no thread starts without a stack
  first();
  if (!other.join()) second();
}

bool run_on_new_thread(std::size_t stack_bytes, const std::function<void()>& work) {
  return Thread(stack_bytes, work).join();
}

}  // namespace herdc
