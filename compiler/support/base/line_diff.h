#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace herdc {

/// A replacement of the lines [before, before_end) of the old text by [after, after_end) of the new text.
/// Lines are numbered from 0.
struct LineChange {
  std::size_t before, before_end;
  std::size_t after, after_end;
};
/// Computes a patience diff. The result is not always minimal.
std::vector<LineChange> line_changes(std::string_view before, std::string_view after);

/// Formats the differences as a unified diff with three lines of context. Returns "" if the inputs are equal.
std::string unified_diff(std::string_view name, std::string_view before, std::string_view after);

}  // namespace herdc
