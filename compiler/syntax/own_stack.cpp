#include "compiler/syntax/own_stack.h"

#include <pthread.h>

#include "compiler/base/beside.h"

namespace herdc::syntax {
namespace {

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
  return Beside(work, bytes).wait();
}

void both_with_stack(std::size_t bytes, const std::function<void()>& here,
                     const std::function<void()>& beside) {
  Beside other(beside, bytes);
  here();
  if (!other.wait()) beside();
}

}  // namespace herdc::syntax
