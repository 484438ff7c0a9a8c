#include "tests/blame/changed_lines.h"

#include <algorithm>
#include <map>

#include "compiler/support/base/line_diff.h"

namespace herdc::testing {
namespace {

std::string_view normalized(const tools::Line& line) {
  auto text = line.text;
  const auto number = text.find_first_not_of("0123456789");
  if (number != 0 && number != std::string_view::npos && text.substr(number).starts_with(". ")) {
    text.remove_prefix(number);
  }
  if (line.file.path.ends_with(".json") && text.ends_with(',')) text.remove_suffix(1);
  return text;
}

bool same(const tools::Line& a, const tools::Line& b) {
  return normalized(a) == normalized(b);
}

std::string normalized_text(const std::vector<tools::Line>& lines) {
  std::string text;
  for (const auto& line : lines) text.append(normalized(line)).append("\n");
  return text;
}

}  // namespace

ChangedLines changed_lines(const std::vector<tools::Line>& before, const std::vector<tools::Line>& after) {
  ChangedLines changes;
  for (const auto& change : line_changes(normalized_text(before), normalized_text(after))) {
    for (auto i = change.before; i < change.before_end; ++i) changes.removed.push_back(before[i]);
    for (auto i = change.after; i < change.after_end; ++i) changes.added.push_back(after[i]);
  }
  return changes;
}

std::vector<tools::Line> equivalent_lines(const tools::Line& line, const std::vector<tools::Line>& before,
                                          const std::vector<tools::Line>& after) {
  std::map<std::string_view, std::size_t> places;
  for (const auto& other : after) places.emplace(normalized(other), other.number);
  const auto now = places.find(normalized(line));
  std::vector<tools::Line> found;
  for (const auto& other : before) {
    const auto place = places.find(normalized(other));
    const bool swapped = now != places.end() && place != places.end() &&
                         (other.number < line.number) != (place->second < now->second);
    if (same(other, line) || swapped) found.push_back(other);
  }
  return found;
}

}  // namespace herdc::testing
