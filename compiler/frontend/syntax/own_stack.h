#pragma once

#include <cstddef>
#include <functional>

namespace herdc::syntax {

/// The stack size, in bytes, that lets evaluation reach its documented depth limits.
constexpr std::size_t evaluation_stack = 512u << 20;

/// Runs `first` and then `second`.
inline void both_with_stack(std::size_t, const std::function<void()>& first,
                            const std::function<void()>& second) {
  first();
  second();
}

}  // namespace herdc::syntax
