#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace herdc::plan {

/// A line that only one of two texts has, or that stands elsewhere among its neighbours.
struct ChangedLine {
  char sign;                  ///< `+` new, `-` gone, `~` moved
  std::size_t before, after;  ///< its number in each text that has it, from 0
  std::string text;
  std::string section;   ///< what it is in: "backend www.example.com"
  bool renames = false;  ///< the line before it: what is in the section is the same

  bool is_in(bool now) const { return sign != (now ? '-' : '+'); }
  std::size_t number(bool now) const { return now ? after : before; }
};

/// A thousand changed lines have the causes of the first ones.
constexpr std::size_t enough_lines = 100;

/// In the order of the texts. Each section is compared with the same one of the other text: what is indented
/// more than a line is in it, and so is what follows a `[heading]`.
std::vector<ChangedLine> changed_lines(std::string_view before, std::string_view after);
/// Of a text that herdc has worded, where `# ` begins a comment: without those and blank lines, unless they
/// are all.
std::vector<ChangedLine> without_remarks(std::vector<ChangedLine> lines);
/// Whether the texts are the same but for blank lines, comments, and the title of a page.
bool only_remarks_differ(std::string_view before, std::string_view after);

}  // namespace herdc::plan
