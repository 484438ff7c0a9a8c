// CSV as in RFC 4180, with a header row, and with the separators and empty cells that spreadsheets add.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

#include "compiler/support/base/data.h"
#include "compiler/support/base/text.h"

namespace herdc::data {
namespace {

struct Cell {
  std::string text;
  Range range;
  bool quoted = false;
};

/// Returns whether `text` is an integer that prints as the same string, so that "007" stays a string.
bool is_plain_integer(std::string_view text) {
  return !text.empty() && text.size() <= 18 &&
         text.find_first_not_of("0123456789") == std::string_view::npos &&
         (text == "0" || text.front() != '0');
}

bool is_empty(const Cell& cell) {
  return cell.text.empty();
}

/// Returns whether the tab at `at` only aligns the cell before or after a comma or a semicolon.
bool is_padding(std::string_view text, std::size_t at) {
  const auto is_separator = [&](std::size_t i) {
    return i != text.npos && (text[i] == ',' || text[i] == ';');
  };
  return is_separator(text.find_last_not_of(" \t", at)) || is_separator(text.find_first_not_of(" \t", at));
}

/// Returns the most frequent separator outside quotes in `header`, or a comma if there is none.
char separator_of(std::string_view header) {
  constexpr std::string_view separators = ",;\t";  // The first one wins a tie.
  std::array<std::size_t, separators.size()> counts = {};
  bool starts_cell = true;
  for (std::size_t at = 0; at < header.size() && header[at] != '\r' && header[at] != '\n'; ++at) {
    if (header[at] == '"' && starts_cell) {  // The second quote of `""` starts the next quoted part.
      at = std::min(header.find('"', at + 1), header.size());
    } else if (header[at] == '\t') {
      const auto end = std::min(header.find_first_not_of(" \t", at), header.size());
      const auto tabs = static_cast<std::size_t>(std::ranges::count(header.substr(at, end - at), '\t'));
      if (!is_padding(header, at)) counts.back() += tabs;
      starts_cell = true;
      at = end - 1;
    } else if (header[at] != ' ') {
      const auto index = separators.find(header[at]);
      starts_cell = index != std::string_view::npos;
      if (starts_cell) ++counts[index];
    }
  }
  return separators[static_cast<std::size_t>(std::ranges::max_element(counts) - counts.begin())];
}

class CsvParser {
 public:
  explicit CsvParser(std::string_view text) : text_(text) {}

  Document parse() && {
    accept("\xEF\xBB\xBF");  // Spreadsheets start the file with a byte order mark.
    choose_separator();
    header_ = read_row();
    check_header();
    while (errors_.empty()) {
      const auto cells = read_row();
      if (cells.empty()) break;
      check_row(cells);
      if (errors_.empty()) rows_.push_back(make_row(cells));
    }
    return {{std::move(rows_), {0, at_}}, std::move(errors_)};
  }

 private:
  bool at_end() const { return at_ == text_.size(); }

  bool accept(std::string_view token) {
    if (!text_.substr(at_).starts_with(token)) return false;
    at_ += static_cast<std::uint32_t>(token.size());
    return true;
  }

  bool accept_line_end() { return accept("\r\n") || accept("\n") || accept("\r"); }

  void fail(Range range, std::string reason, std::string hint) {
    if (errors_.empty()) {
      errors_.push_back({ParseError::Kind::malformed, range, std::move(reason), std::move(hint)});
    }
  }

  std::string_view line() const { return text_.substr(at_, text_.find_first_of("\r\n", at_) - at_); }

  void skip(std::string_view characters) {
    while (!at_end() && text_[at_] != separator_ && characters.find(text_[at_]) != characters.npos) ++at_;
  }

  /// Moves to the header. Excel reads a line such as `sep=;` before it as the choice of a separator.
  void choose_separator() {
    const auto first = trim(line(), "\"");
    const bool is_declared = first.size() > 4 && to_lower(first.substr(0, 4)) == "sep=" &&
                             first.find_first_not_of(",;\t ", 5) == first.npos;
    if (is_declared) at_ += static_cast<std::uint32_t>(line().size());
    while (!at_end() && trim(line(), ",;\t \"").empty()) {
      at_ += static_cast<std::uint32_t>(line().size());
      accept_line_end();
    }
    separator_ = is_declared ? first[4] : separator_of(text_.substr(at_));
  }

  /// Reads the next row that has a value. Returns no cells at the end of the file.
  std::vector<Cell> read_row() {
    while (!at_end() && errors_.empty()) {
      std::vector<Cell> cells;
      do cells.push_back(read_cell());
      while (accept({&separator_, 1}));
      if (!at_end() && !accept_line_end()) {
        fail({at_, at_ + 1}, "text follows a closing quote", "write a quote inside a quoted cell as `\"\"`");
      }
      if (!std::ranges::all_of(cells, is_empty)) return cells;
    }
    return {};
  }

  Cell read_cell() {
    skip(" \t");
    Cell cell{{}, {at_, at_}};
    cell.quoted = accept("\"");
    if (cell.quoted) {
      while (true) {
        if (accept("\"\"")) {
          cell.text += '"';
        } else if (accept("\"")) {
          break;
        } else if (at_end()) {
          fail({cell.range.begin, cell.range.begin + 1}, "this quote is not closed", "add the closing `\"`");
          break;
        } else {
          cell.text += text_[at_++];
        }
      }
    } else {
      const auto end = text_.find_first_of(std::string{separator_, '\r', '\n'}, at_);
      at_ = static_cast<std::uint32_t>(std::min(end, text_.size()));
      cell.text = trim(text_.substr(cell.range.begin, at_ - cell.range.begin));
    }
    cell.range.end = at_;
    skip(" \t");
    return cell;
  }

  void check_header() {
    std::map<std::string_view, Range> seen;
    for (std::size_t i = 0; i < header_.size(); ++i) {
      const auto& cell = header_[i];
      if (is_empty(cell)) continue;
      columns_.push_back(i);
      if (const auto [first, is_new] = seen.emplace(cell.text, cell.range); !is_new) {
        errors_.push_back({ParseError::Kind::duplicate_key, cell.range, cell.text, "", first->second});
      }
    }
  }

  /// Requires a cell for each named column, and a name for each value.
  void check_row(const std::vector<Cell>& cells) {
    const auto is_named = [&](std::size_t i) { return i < header_.size() && !is_empty(header_[i]); };
    std::size_t unnamed = 0;
    while (unnamed < cells.size() && (is_named(unnamed) || is_empty(cells[unnamed]))) ++unnamed;
    if (rows_.empty()) first_row_size_ = cells.size();
    // A surplus empty cell in only some rows may come from a separator in a value, which shifts the others.
    const bool is_uneven =
        cells.size() != first_row_size_ && std::max(cells.size(), first_row_size_) > header_.size();
    if (unnamed == cells.size() && cells.size() > columns_.back() && !is_uneven) return;
    const auto values = cells.size() - static_cast<std::size_t>(std::ranges::count_if(cells, is_empty));
    const bool is_padded = header_.size() > columns_.size();
    if (values > columns_.size() && (columns_.size() == 1 || (rows_.empty() && is_padded))) {
      const auto number = std::ranges::count(text_.substr(0, cells.front().range.begin), '\n') + 1;
      fail(range_of(header_),
           fmt::format("this line looks like a title: it names {}, but line {} has {} values",
                       count_noun(columns_.size(), "column"), number, values),
           "remove the lines above the header, or name every column that has values");
    } else if (unnamed < std::min(cells.size(), header_.size())) {
      fail(cells[unnamed].range, "the column of this value has no name", "name it in the header");
    } else if (unnamed == cells.size() && cells.size() > columns_.back()) {
      fail(range_of(cells),
           fmt::format("the first row has {} cells, but this row has {}", first_row_size_, cells.size()),
           "end either every row or no row with a separator, and quote the cells that contain one");
    } else {
      fail(range_of(cells),
           fmt::format("the header has {} columns, but this row has {}", columns_.back() + 1, cells.size()),
           fmt::format("separate cells with {}, as in the header, and quote those that contain one{}",
                       separator_ == '\t' ? "tabs" : fmt::format("`{}`", separator_),
                       rows_.empty() ? "; remove any title above the header" : ""));
    }
  }

  static Range range_of(const std::vector<Cell>& cells) {
    return {cells.front().range.begin, cells.back().range.end};
  }

  Node make_row(const std::vector<Cell>& cells) const {
    Node::Map row;
    for (const auto i : columns_) {
      const auto& [text, cell_range, quoted] = cells[i];
      Node value{{}, cell_range};
      if (!quoted && is_plain_integer(text)) {
        value.data = Node::Number{text};
      } else if (!text.empty()) {
        value.data = text;
      }
      row.push_back({header_[i].text, header_[i].range, std::move(value)});
    }
    return {std::move(row), range_of(cells)};
  }

  std::string_view text_;
  std::uint32_t at_ = 0;
  char separator_ = ',';
  std::vector<Cell> header_;
  std::vector<std::size_t> columns_;  ///< The indices of the header's cells that have a name.
  std::size_t first_row_size_ = 0;
  Node::List rows_;
  std::vector<ParseError> errors_;
};

}  // namespace

Document parse_csv(std::string_view text) {
  return CsvParser(text).parse();
}

}  // namespace herdc::data
