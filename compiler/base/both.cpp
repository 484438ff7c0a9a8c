#include "compiler/base/both.h"

#include <future>
#include <system_error>

namespace herdc {

void both(const std::function<void()>& here, const std::function<void()>& beside) {
  std::future<void> other;
  try {
    other = std::async(std::launch::async, beside);
  } catch (const std::system_error&) {  // no thread
  }
  here();
  if (other.valid())
    other.get();
  else
    beside();
}

void both_if(bool worthwhile, const std::function<void()>& here, const std::function<void()>& beside) {
  if (worthwhile) return both(here, beside);
  here();
  beside();
}

}  // namespace herdc
