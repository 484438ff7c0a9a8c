#pragma once

#include <string>
#include <vector>

namespace herdc::deploy {

/// Rows with the same number of cells. The first row is the heading.
using Table = std::vector<std::vector<std::string>>;

/// Aligns the columns of `table` within `width`, and escapes its control characters. Returns the text of each
/// row, which may have several lines.
///
/// The widest columns are wrapped until all fit. The last one is for free text: a cell that does not fit
/// there moves below its row.
std::vector<std::string> lay_out(Table table, std::size_t width);

}  // namespace herdc::deploy
