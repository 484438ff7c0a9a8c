#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace herdc::diff {

/// A line that was added, removed or moved.
struct ChangedLine {
  char sign;                  ///< `+` added, `-` removed, `~` moved
  std::size_t before, after;  ///< zero-based line numbers in the versions that have it
  std::string text;
  std::string section;   ///< the enclosing section: "backend www.example.com"
  bool renames = false;  ///< it replaces the previous line as the heading of an unchanged section

  bool is_in(bool now) const { return sign != (now ? '-' : '+'); }
  std::size_t number(bool now) const { return now ? after : before; }
};

/// The number of changed lines in one file whose causes are traced.
constexpr std::size_t max_traced_lines = 100;

/// Compares two versions of a file section by section, and returns the changed lines in file order.
///
/// A section is a line with the more deeply indented lines below it, or a `[heading]` with the lines after
/// it.
std::vector<ChangedLine> changed_lines(std::string_view before, std::string_view after);
/// Removes blank lines and `# ` comments from the changes to a generated file, unless nothing else changed.
std::vector<ChangedLine> without_comments(std::vector<ChangedLine> lines);
/// Returns whether the versions differ only in blank lines and in lines that start with `# `.
bool only_comments_differ(std::string_view before, std::string_view after);

}  // namespace herdc::diff
