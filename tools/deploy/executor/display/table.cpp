#include "tools/deploy/executor/display/table.h"

#include <algorithm>
#include <numeric>

#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"
#include "compiler/support/base/wrap.h"

namespace herdc::deploy {
namespace {

using Widths = std::vector<std::size_t>;

constexpr std::size_t gap = 2, indent = 4;
constexpr std::size_t short_text_width = 24;  ///< such a cell, like a time, always fits into the last column
/// Without these limits, one host could inflate all lines.
constexpr std::size_t max_column_width = 80, max_cell_length = 200;

std::size_t total_of(const Widths& widths) {
  return std::accumulate(widths.begin(), widths.end(), gap * widths.size());
}

/// Returns the widths of all columns but the last.
Widths choose_widths(const Table& table, std::size_t width) {
  Widths widths(table.front().size());
  for (const auto& row : table) {
    for (std::size_t i = 0; i < widths.size(); ++i) {
      widths[i] = std::clamp(utf8::width(row[i]), widths[i], max_column_width);
    }
  }
  const auto reserved = std::min(widths.back(), short_text_width);
  widths.pop_back();
  while (total_of(widths) + reserved > width) --*std::ranges::max_element(widths);
  return widths;
}

std::string format_row(const std::vector<std::string>& row, const Widths& widths, std::size_t width) {
  std::vector<std::string> lines(1);
  const auto place = [&](std::size_t line, std::size_t start, const std::string& text) {
    if (line == lines.size()) lines.emplace_back();
    lines[line] += std::string(start - utf8::width(lines[line]), ' ') + text;
  };
  std::size_t start = 0;
  for (std::size_t i = 0; i < widths.size(); ++i) {
    std::size_t line = 0;
    for (const auto& text : split(wrapped(row[i], {widths[i]}), "\n")) place(line++, start, text);
    start += widths[i] + gap;
  }
  if (start + utf8::width(row.back()) <= width) {
    place(0, start, row.back());
  } else {
    place(lines.size(), indent, wrapped(row.back(), {width, indent, indent}));
  }
  return join(lines, "\n");
}

}  // namespace

std::vector<std::string> lay_out(Table table, std::size_t width) {
  for (auto& row : table) {
    for (auto& cell : row) {
      cell = cell.empty() ? "-" : printable(cell);
      if (&cell != &row.back()) cell = utf8::shortened(cell, max_cell_length);
    }
  }
  const auto widths = choose_widths(table, width);
  std::vector<std::string> rows;
  for (const auto& row : table) rows.push_back(format_row(row, widths, width));
  return rows;
}

}  // namespace herdc::deploy
