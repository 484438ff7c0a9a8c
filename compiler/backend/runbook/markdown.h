#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace herdc::runbook {

/// Formats `text` as a Markdown code span that is safe in a table cell.
std::string code(std::string_view text);

/// Formats a table row, `| a | b |`, from cells that are already Markdown.
std::string row(const std::vector<std::string>& cells);

/// Formats the delimiter row that follows a table header with `columns` columns.
std::string rule(std::size_t columns);

}  // namespace herdc::runbook
