#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace herdc {

struct Wrapping {
  std::size_t width = 0;   ///< in columns; 0 disables wrapping
  std::size_t indent = 0;  ///< indentation of continuation lines
  std::size_t used = 0;    ///< columns already used on the first line
};

/// Wraps `text` at spaces. Keeps code in backticks on one line if it fits, and splits words that are longer
/// than a line.
std::string wrapped(std::string_view text, Wrapping wrapping);

}  // namespace herdc
