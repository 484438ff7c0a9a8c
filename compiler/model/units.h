#pragma once

#include <array>
#include <string>
#include <string_view>

#include "compiler/model/value.h"

namespace herdc::model {

/// A unit suffix and its factor in bytes or milliseconds.
struct Unit {
  std::string_view name;
  std::int64_t factor;
};
// The largest unit comes first.
inline constexpr std::array byte_units = {Unit{"TiB", std::int64_t{1} << 40}, Unit{"GiB", 1 << 30},
                                          Unit{"MiB", 1 << 20}, Unit{"KiB", 1 << 10}, Unit{"B", 1}};
inline constexpr std::array time_units = {Unit{"d", 86'400'000}, Unit{"h", 3'600'000}, Unit{"min", 60'000},
                                          Unit{"s", 1000}, Unit{"ms", 1}};

/// Formats a value as a literal, in the largest unit that divides it evenly: "2GiB", "90s".
std::string to_text(Bytes value);
std::string to_text(Duration value);

}  // namespace herdc::model
