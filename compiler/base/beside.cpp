#include "compiler/base/beside.h"

#include <pthread.h>

#include <condition_variable>
#include <exception>
#include <memory>
#include <mutex>
#include <utility>

namespace herdc {

/// Never ends and is never freed. It belongs to one `Beside`, or is in the list of idle ones.
class Beside::Thread {
 public:
  /// Null when there is none to be had.
  static Thread* begin(const std::function<void()>& work, std::size_t stack) {
    auto* thread = take_idle(stack);
    if (thread == nullptr) thread = start(stack);
    if (thread != nullptr) thread->hand_over(&work);
    return thread;
  }

  /// What the work threw. The thread is anybody's afterwards.
  std::exception_ptr finish() {
    await(false);
    auto thrown = std::exchange(thrown_, nullptr);
    const std::lock_guard alone(idle_mutex_);
    next_idle_ = std::exchange(idle_, this);
    return thrown;
  }

 private:
  explicit Thread(std::size_t stack) : stack_(stack) {}

  static Thread* take_idle(std::size_t stack) {
    const std::lock_guard alone(idle_mutex_);
    auto** link = &idle_;
    while (*link != nullptr && (*link)->stack_ < stack) link = &(*link)->next_idle_;
    return *link == nullptr ? nullptr : std::exchange(*link, (*link)->next_idle_);
  }

  /// By pthreads, since `std::thread` cannot be told the size of its stack.
  static Thread* start(std::size_t stack) {
    std::unique_ptr<Thread> thread(new Thread(stack));
    pthread_attr_t attributes;
    if (pthread_attr_init(&attributes) != 0) return nullptr;
    pthread_t id;
    const bool started = pthread_attr_setstacksize(&attributes, stack) == 0 &&
                         pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED) == 0 &&
                         pthread_create(&id, &attributes, serve, thread.get()) == 0;
    pthread_attr_destroy(&attributes);
    return started ? thread.release() : nullptr;
  }

  [[noreturn]] static void* serve(void* self) {
    for (auto& thread = *static_cast<Thread*>(self);; thread.hand_over(nullptr)) {
      try {
        (*thread.await(true))();
      } catch (...) {
        thread.thrown_ = std::current_exception();
      }
    }
  }

  /// Work to the thread, or null back to who waits for it.
  void hand_over(const std::function<void()>* work) {
    std::unique_lock alone(mutex_);
    work_ = work;
    alone.unlock();
    changed_.notify_all();
  }

  const std::function<void()>* await(bool busy) {
    std::unique_lock alone(mutex_);
    changed_.wait(alone, [&] { return (work_ != nullptr) == busy; });
    return work_;
  }

  static inline std::mutex idle_mutex_;
  static inline Thread* idle_ = nullptr;  ///< the one that worked last; a list that needs no memory

  const std::size_t stack_;
  Thread* next_idle_ = nullptr;
  std::mutex mutex_;
  std::condition_variable changed_;
  const std::function<void()>* work_ = nullptr;
  std::exception_ptr thrown_;
};

Beside::Beside(std::function<void()> work, std::size_t stack)
    : work_(std::move(work)), thread_(Thread::begin(work_, stack)) {}

Beside::~Beside() {
  if (thread_ != nullptr) thread_->finish();
}

bool Beside::wait() {
  if (thread_ == nullptr) return false;
  if (const auto thrown = std::exchange(thread_, nullptr)->finish()) std::rethrow_exception(thrown);
  return true;
}

}  // namespace herdc
