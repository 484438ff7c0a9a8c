// CSV as in RFC 4180, with a header row. Lines may also end with a line feed alone.

#include <fmt/format.h>

#include <algorithm>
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

class CsvParser {
 public:
  // Spreadsheets start the file with a byte order mark.
  explicit CsvParser(std::string_view text) : text_(text), at_(text.starts_with("\xEF\xBB\xBF") ? 3 : 0) {}

  Document parse() && {
    const auto header = read_row();
    check_header(header);
    Node::List rows;
    while (errors_.empty()) {
      if (const auto cells = read_row(); cells.empty()) {
        break;
      } else if (errors_.empty()) {
        rows.push_back(make_row(header, cells));
      }
    }
    return {{std::move(rows), {0, at_}}, std::move(errors_)};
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

  /// Reads the next line that is not empty. Returns no cells at the end of the file.
  std::vector<Cell> read_row() {
    while (accept_line_end()) continue;
    std::vector<Cell> cells;
    if (at_end()) return cells;
    do cells.push_back(read_cell());
    while (accept(","));
    if (!at_end() && !accept_line_end()) {
      fail({at_, at_ + 1}, "text follows a closing quote", "write a quote inside a quoted cell as `\"\"`");
    }
    return cells;
  }

  Cell read_cell() {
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
      at_ = static_cast<std::uint32_t>(std::min(text_.find_first_of(",\r\n", at_), text_.size()));
      cell.text = trim(text_.substr(cell.range.begin, at_ - cell.range.begin));
    }
    cell.range.end = at_;
    return cell;
  }

  void check_header(const std::vector<Cell>& header) {
    std::map<std::string_view, Range> seen;
    for (const auto& cell : header) {
      if (cell.text.empty()) {
        fail(cell.range, "a column has no name", "name every column in the first line");
      } else if (const auto [first, is_new] = seen.emplace(cell.text, cell.range); !is_new) {
        errors_.push_back({ParseError::Kind::duplicate_key, cell.range, cell.text, "", first->second});
      }
    }
  }

  Node make_row(const std::vector<Cell>& header, const std::vector<Cell>& cells) {
    const Range range{cells.front().range.begin, cells.back().range.end};
    if (cells.size() != header.size()) {
      fail(range, fmt::format("the header has {} columns, but this row has {}", header.size(), cells.size()),
           "separate cells with commas, and quote those that contain one");
    }
    Node::Map row;
    for (std::size_t i = 0; i < std::min(header.size(), cells.size()); ++i) {
      const auto& [text, cell_range, quoted] = cells[i];
      Node value{{}, cell_range};
      if (!quoted && is_plain_integer(text)) {
        value.data = Node::Number{text};
      } else if (!text.empty()) {
        value.data = text;
      }
      row.push_back({header[i].text, header[i].range, std::move(value)});
    }
    return {std::move(row), range};
  }

  std::string_view text_;
  std::uint32_t at_;
  std::vector<ParseError> errors_;
};

}  // namespace

Document parse_csv(std::string_view text) {
  return CsvParser(text).parse();
}

}  // namespace herdc::data
