#include "compiler/backend/runbook/markdown.h"

#include <algorithm>

#include "compiler/support/base/text.h"

namespace herdc::runbook {
namespace {

std::size_t longest_run(std::string_view text, char character) {
  std::size_t longest = 0, run = 0;
  for (const char c : text) longest = std::max(longest, run = c == character ? run + 1 : 0);
  return longest;
}

}  // namespace

std::string inline_code(std::string_view text) {
  // The fence must be longer than any run of backticks in the text. Spaces separate it from one at either
  // end.
  const std::string fence(longest_run(text, '`') + 1, '`');
  const std::string gap = fence.size() > 1 ? " " : "";
  return fence + gap + printable(text) + gap + fence;
}

std::string prose(std::string_view text) {
  const auto parts = split(text, "`");
  std::string result;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const bool after_opening = i % 2 == 1;
    if (after_opening && i + 1 < parts.size() && !parts[i].empty() && (i == 1 || !parts[i - 1].empty())) {
      result += inline_code(parts[i]);
      continue;
    }
    if (after_opening) result += "\\`";
    for (const char c : printable(parts[i])) {
      if (std::string_view("\\*_[]<>&~").find(c) != std::string_view::npos) result += '\\';
      result += c;
    }
    if (after_opening && i + 1 < parts.size()) result += "\\`";
  }
  return result;
}

std::string code(std::string_view text) {
  // An unescaped `|` ends a table cell, even inside a code span.
  return replace_all(inline_code(text), "|", "\\|");
}

std::string row(const std::vector<std::string>& cells) {
  return "| " + join(cells, " | ") + " |";
}

std::string rule(std::size_t columns) {
  return row(std::vector<std::string>(columns, "---"));
}

}  // namespace herdc::runbook
