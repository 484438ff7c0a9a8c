#pragma once

#include <string>
#include <string_view>

namespace herdc::diff {

/// Escapes `text` like `printable`, and writes newlines as `\n`.
std::string single_line(std::string_view text);

/// The old and the new value of a property, each shortened to one line.
struct Excerpts {
  std::string before, after;
};
/// Formats two values for display. Long values are cut at the same point to the part that differs, but keep
/// their first word, which names the program of a command. An empty value is shown as "none".
Excerpts excerpts(std::string_view before, std::string_view after);

}  // namespace herdc::diff
