#include "compiler/syntax/own_stack.h"

#include <pthread.h>

#include <exception>
#include "compiler/base/both.h"

namespace herdc::syntax {
namespace {

struct Call {
  const std::function<void()>& work;
  std::exception_ptr thrown;
};

void* run(void* pointer) {
  auto& call = *static_cast<Call*>(pointer);
  try {
    call.work();
  } catch (...) {
    call.thrown = std::current_exception();
  }
  return nullptr;
}

/// What is left of this thread's stack, which grows downwards.
std::size_t stack_left() {
  pthread_attr_t attributes;
  if (pthread_getattr_np(pthread_self(), &attributes) != 0) return 0;
  void* lowest = nullptr;
  std::size_t size = 0;
  const bool known = pthread_attr_getstack(&attributes, &lowest, &size) == 0;
  pthread_attr_destroy(&attributes);
  const auto* here = static_cast<const char*>(__builtin_frame_address(0));
  return known ? static_cast<std::size_t>(here - static_cast<const char*>(lowest)) : 0;
}

}  // namespace

bool run_on_own_stack(std::size_t bytes, const std::function<void()>& work) {
  if (stack_left() > bytes) return work(), true;
  pthread_attr_t attributes;
  if (pthread_attr_init(&attributes) != 0) return false;
  pthread_t thread;
  Call call{work, nullptr};
  const bool started = pthread_attr_setstacksize(&attributes, bytes) == 0 &&
                       pthread_create(&thread, &attributes, run, &call) == 0;
  pthread_attr_destroy(&attributes);
  const bool ran = started && pthread_join(thread, nullptr) == 0;
  if (call.thrown) std::rethrow_exception(call.thrown);
  return ran;
}

void both_with_stack(std::size_t bytes, const std::function<void()>& here,
                     const std::function<void()>& beside) {
  bool had_stack = false;
  both(here, [&] { had_stack = run_on_own_stack(bytes, beside); });
  if (!had_stack) beside();
}

}  // namespace herdc::syntax
