#include "compiler/base/both.h"

#include "compiler/base/beside.h"

namespace herdc {

void both(const std::function<void()>& here, const std::function<void()>& beside) {
  Beside other(beside);
  here();
  if (!other.wait()) beside();
}

void both_if(bool worthwhile, const std::function<void()>& here, const std::function<void()>& beside) {
  if (worthwhile) return both(here, beside);
  here();
  beside();
}

}  // namespace herdc
