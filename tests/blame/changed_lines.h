#pragma once

#include <vector>

#include "compiler/tools/blame/blame_index.h"

namespace herdc::testing {

/// The lines that differ between two files. Step numbers and trailing JSON commas are ignored, because they
/// depend on position.
struct ChangedLines {
  std::vector<tools::Line> removed;
  std::vector<tools::Line> added;
};
ChangedLines changed_lines(const std::vector<tools::Line>& before, const std::vector<tools::Line>& after);

/// Returns the lines of `before` that a diff could equally have reported instead of `line`: identical lines,
/// and lines that swapped order with it.
std::vector<tools::Line> equivalent_lines(const tools::Line& line, const std::vector<tools::Line>& before,
                                          const std::vector<tools::Line>& after);

}  // namespace herdc::testing
