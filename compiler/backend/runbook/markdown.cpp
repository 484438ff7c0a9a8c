#include "compiler/backend/runbook/markdown.h"

#include <algorithm>

#include "compiler/base/text.h"

namespace herdc::runbook {
namespace {

std::size_t longest_run(std::string_view text, char character) {
  std::size_t longest = 0, run = 0;
  for (const char c : text) longest = std::max(longest, run = c == character ? run + 1 : 0);
  return longest;
}

}  // namespace

std::string code(std::string_view text) {
  // The fence must be longer than any run of backticks in the text. Spaces separate it from one at either
  // end.
  const std::string fence(longest_run(text, '`') + 1, '`');
  const std::string gap = fence.size() > 1 ? " " : "";
  // An unescaped `|` ends a table cell, even inside a code span.
  return fence + gap + replace_all(text, "|", "\\|") + gap + fence;
}

std::string row(const std::vector<std::string>& cells) {
  return "| " + join(cells, " | ") + " |";
}

std::string rule(std::size_t columns) {
  return row(std::vector<std::string>(columns, "---"));
}

}  // namespace herdc::runbook
