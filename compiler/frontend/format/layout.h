#pragma once

#include <string>

#include "compiler/frontend/format/pieces.h"

namespace herdc::format {

/// The maximum line length in columns, excluding alignment padding and trailing comments.
inline constexpr std::uint32_t line_width = 120;

/// The position of one piece in the output.
struct Placement {
  bool begins_line = false;
  bool comma = false;         ///< a comma follows the previous piece
  std::uint32_t indent = 0;   ///< indentation of its line
  std::uint32_t padding = 0;  ///< extra spaces before it, for alignment
};

/// Chooses the line breaks and indentation. Returns one placement per piece.
std::vector<Placement> lay_out(Pieces& pieces);

/// Aligns the `=` of consecutive fields, and the `:` of consecutive params.
///
/// A blank line or a full-line comment ends a group. A multi-line item is the last member of its group.
/// Single-line blocks do not end a group.
void align(const Pieces& pieces, std::vector<Placement>& placements);

/// Returns the formatted source, with comments.
std::string write(const Pieces& pieces, const std::vector<Placement>& placements);

}  // namespace herdc::format
