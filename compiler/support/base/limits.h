#pragma once

#include <array>
#include <cstddef>
#include <string_view>

namespace herdc {

/// The resource limits of a compilation. Documented in docs/reference/limits.md.
struct Limits {
#define LIMIT(name, value, most, doc) std::size_t name = value;
#include "compiler/support/base/limits.def"
};

struct LimitInfo {
  std::string_view name;
  std::size_t Limits::* member;
  std::size_t value;
  std::size_t most;  ///< the highest value that `--max` accepts
  std::string_view doc;
};

/// A maximum that is unreachable in practice, but small enough to multiply without overflow.
inline constexpr std::size_t unbounded = 1'000'000'000'000;

inline constexpr auto all_limits = std::to_array<LimitInfo>({
#define LIMIT(name, value, most, doc) {#name, &Limits::name, value, most, doc},
#include "compiler/support/base/limits.def"
});

}  // namespace herdc
