#pragma once

#include <span>
#include <string_view>
#include <vector>

namespace herdc::syntax {

/// Returns the units of the language: `B KiB MiB GiB TiB` and `ms s min h d`.
std::span<const std::string_view> all_units();
bool is_unit(std::string_view text);
/// Returns the units that a spelling from another tool may mean, most likely first: `GiB` for "GB", `min` and
/// `MiB` for "m". Returns an empty list for an unknown spelling.
std::vector<std::string_view> intended_units(std::string_view text);

}  // namespace herdc::syntax
