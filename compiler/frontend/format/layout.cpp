#include "compiler/frontend/format/layout.h"

#include <algorithm>
#include <utility>

#include "compiler/support/base/utf8.h"

namespace herdc::format {
namespace {

using K = TokenKind;

bool is_branch_keyword(K kind) {
  return kind == K::then || kind == K::else_;
}

/// Moves a line break from before an operator to after it, and from after `then` or `else` to before it.
void move_breaks(std::vector<Piece>& list) {
  for (std::size_t i = 1; i < list.size(); ++i) {
    auto& piece = list[i];
    if (!piece.breaks || piece.element || piece.has_comments()) continue;
    const auto to = piece.infix ? i + 1 : is_branch_keyword(list[i - 1].kind) ? i - 1 : i;
    piece.breaks = false;
    list[to].breaks = true;
  }
}

bool may_break(const Piece& before, const Piece& piece) {
  return before.infix || before.breakable || is_branch_keyword(piece.kind);
}

/// Returns false for a single argument or index, around which line breaks are dropped.
bool keeps_lines(const Piece& bracket) {
  return bracket.has_several_elements || !(bracket.kind == K::paren_open || bracket.index);
}

class BreakSelector {
 public:
  explicit BreakSelector(Pieces& pieces)
      : list_(pieces.list), broken_(list_.size()), multiline_(list_.size()) {}

  std::vector<bool> run() {
    move_breaks(list_);
    for (std::uint32_t i = 1; i < list_.size(); ++i) select(i);
    return std::move(broken_);
  }

 private:
  void select(std::uint32_t i) {
    auto& piece = list_[i];
    if (piece.bracket == no_index && piece.element) return;
    const bool between = piece.element || is_closing_bracket(piece.kind);
    if (!piece.has_comments()) {
      if (piece.element) {
        piece.breaks = piece.breaks && keeps_lines(list_[piece.bracket]);
      } else {
        piece.breaks = piece.breaks && !between && may_break(list_[i - 1], piece);
      }
      if (!piece.breaks) return;
    }
    if (between) broken_[piece.bracket] = true;
    break_around(piece.bracket);
  }

  /// Marks the brackets around a line break as multi-line, except those that hug their content.
  void break_around(std::uint32_t bracket) {
    for (; bracket != no_index && !multiline_[bracket]; bracket = list_[bracket].bracket) {
      multiline_[bracket] = true;
      if (!hugs(list_, bracket)) broken_[bracket] = true;
    }
  }

  std::vector<Piece>& list_;
  std::vector<bool> broken_;
  std::vector<bool> multiline_;  // contains a line break
};

/// Decides which of the original line breaks to keep, and clears `Piece::breaks` for the others.
///
/// Within an expression, breaks are kept after an operator, after the `:` of `require` or a comprehension,
/// and before `then` and `else`. Returns, for each piece, whether it is a bracket that must span several
/// lines.
std::vector<bool> select_breaks(Pieces& pieces) {
  return BreakSelector(pieces).run();
}

constexpr std::uint32_t indent_width = 2;

class Layout {
 public:
  explicit Layout(Pieces& pieces)
      : broken_(select_breaks(pieces)), list_(pieces.list), placements_(list_.size()) {}

  std::vector<Placement> run() {
    for (std::uint32_t i = 0; i < list_.size(); ++i) place(i);
    return std::move(placements_);
  }

 private:
  /// A multi-line bracket pair, or the whole file.
  struct Block {
    std::uint32_t bracket = no_index;
    std::uint32_t outside = 0;  // indentation of the line that it opens on
    std::uint32_t inside = 0;
    bool fills = false;  // the list is refilled to the line width
  };

  void open_block(std::uint32_t bracket) {
    blocks_.push_back({bracket, indent_, indent_ + indent_width});
    blocks_.back().fills = has_long_row(bracket);
  }

  void place(std::uint32_t i) {
    const auto& piece = list_[i];
    const Block block = blocks_.back();
    if (is_closing_bracket(piece.kind) && piece.bracket == block.bracket) {
      blocks_.pop_back();
      placements_[i].comma = is_list(piece.bracket);
      begin_line(i, block.outside);
    } else if (piece.element) {
      place_element(i, block);
    } else if (piece.has_comments() || piece.breaks || overflows_after_colon(i)) {
      begin_line(i, block.inside + indent_width);
    } else {
      continue_line(i);
    }
    if (may_be_multiline(i) && (broken_[i] || (!fits(i, piece.closer) && !cannot_fit(i)))) open_block(i);
  }

  void begin_line(std::uint32_t i, std::uint32_t indent) {
    indent_ = indent;
    placements_[i].begins_line = true;
    placements_[i].indent = indent;
    column_ = indent + list_[i].end - list_[i].begin;
  }
  void continue_line(std::uint32_t i) { column_ += list_[i].end - (i == 0 ? 0 : list_[i - 1].end); }

  void place_element(std::uint32_t i, const Block& block) {
    const auto& piece = list_[i];
    const bool own_lines = piece.bracket == block.bracket;
    const bool in_braces = piece.bracket == no_index || list_[piece.bracket].kind == K::brace_open;
    placements_[i].comma = !piece.first && !(own_lines && in_braces);
    if (own_lines && (in_braces || begins_row(i))) {
      begin_line(i, block.inside);
    } else {
      continue_line(i);
    }
  }

  /// In a multi-line list, elements that share a source line stay together. If they do not fit, the whole
  /// list is refilled.
  bool begins_row(std::uint32_t i) const {
    const auto& piece = list_[i];
    return (piece.breaks && !blocks_.back().fills) || stands_alone(i) || !fits(i - 1, end_of_element(i));
  }
  bool stands_alone(std::uint32_t i) const {
    return list_[i].first || list_[i].has_comments() || is_closing_bracket(list_[i - 1].kind) ||
           !is_simple_element(i);
  }
  bool has_long_row(std::uint32_t bracket) const {
    if (list_[bracket].kind == K::brace_open || !list_[bracket].has_several_elements) return false;
    auto row = bracket + 1;
    for (auto i = row; i < list_[bracket].closer; i = end_of_element(i) + 1) {
      if (list_[i].breaks || stands_alone(i)) row = i;
      const auto width = list_[end_of_element(i)].end - list_[row].begin + 1;
      if (row != i && blocks_.back().inside + width > line_width) return true;
    }
    return false;
  }
  /// Returns whether the only element is too long even for a line of its own.
  bool cannot_fit(std::uint32_t bracket) const {
    const auto& opener = list_[bracket];
    return !opener.has_several_elements && !opener.comprehension && is_simple_element(bracket + 1) &&
           indent_ + indent_width + list_[opener.closer - 1].end - list_[bracket + 1].begin > line_width;
  }
  bool is_simple_element(std::uint32_t i) const {
    for (auto at = i; at <= end_of_element(i); ++at) {
      if (is_opening_bracket(list_[at].kind)) return false;
    }
    return true;
  }
  std::uint32_t end_of_element(std::uint32_t i) const {
    const auto bracket = list_[i].bracket;
    auto next = i + 1;
    while (
        !(list_[next].bracket == bracket && (list_[next].element || is_closing_bracket(list_[next].kind)))) {
      next = is_opening_bracket(list_[next].kind) ? list_[next].closer + 1 : next + 1;
    }
    return next - 1;
  }

  bool is_list(std::uint32_t bracket) const {
    const auto& opener = list_[bracket];
    return opener.kind == K::bracket_open && !opener.index && !opener.comprehension &&
           opener.closer != bracket + 1;
  }

  /// Returns whether the pieces after `from` up to `to`, and on to the next possible break, fit on the
  /// current line.
  bool fits(std::uint32_t from, std::uint32_t to) const {
    const bool commas =
        blocks_.back().bracket != no_index && list_[blocks_.back().bracket].kind != K::brace_open;
    const auto room = [&] { return column_ + list_[to].end - list_[from].end + commas <= line_width; };
    while (room() && !may_end_line(to)) ++to;
    return room();
  }
  bool may_end_line(std::uint32_t i) const {
    const auto& next = list_[i + 1];
    return list_[i].breakable || may_be_multiline(i) || next.breaks || next.has_comments() ||
           ((next.element || is_closing_bracket(next.kind)) && next.bracket == blocks_.back().bracket);
  }
  bool may_be_multiline(std::uint32_t i) const {
    const auto& piece = list_[i];
    return broken_[i] ||
           (piece.closer != no_index && piece.closer != i + 1 && !piece.in_interpolation && !hugs(list_, i));
  }

  bool overflows_after_colon(std::uint32_t i) const { return list_[i - 1].breakable && !fits(i - 1, i); }

  std::vector<bool> broken_;
  const std::vector<Piece>& list_;
  std::vector<Placement> placements_;
  std::vector<Block> blocks_{Block{}};
  std::uint32_t column_ = 0;  // length of the current line
  std::uint32_t indent_ = 0;  // of the current line
};

}  // namespace

std::vector<Placement> lay_out(Pieces& pieces) {
  return Layout(pieces).run();
}

namespace {

/// Returns the piece to align in the item that starts at `i`: its `=`, or the `:` of a param.
std::uint32_t alignment_anchor(const std::vector<Piece>& list, std::uint32_t i) {
  const K kind = list[i].kind;
  if (kind == K::let || kind == K::output || kind == K::param) return i + 2;
  if (kind != K::identifier && kind != K::string && kind != K::string_head) return no_index;
  do ++i;
  while (list[i].in_interpolation);
  return list[i].kind == K::equals || list[i].kind == K::append ? i : no_index;
}

class Aligner {
 public:
  Aligner(const Pieces& pieces, std::vector<Placement>& placements)
      : pieces_(pieces), placements_(placements) {}

  void run() {
    const auto& list = pieces_.list;
    for (std::uint32_t i = 0; i < list.size(); ++i) {
      if (placements_[i].begins_line) begin_line(i);
      multiline_ = multiline_ || list[i].multiline;
    }
    finish();
  }

 private:
  struct Row {
    std::uint32_t begin, sign;
  };

  void begin_line(std::uint32_t i) {
    const auto sign = pieces_.list[i].element ? alignment_anchor(pieces_.list, i) : no_index;
    if (!rows_.empty() && !(continues(i) && (sign == no_index || is_same_group(i)))) finish();
    if (sign != no_index) rows_.push_back({i, sign});
    multiline_ = false;
  }

  /// Returns whether the line at `i` directly follows a single-line item of the same block.
  bool continues(std::uint32_t i) const {
    const auto& piece = pieces_.list[i];
    return piece.element && piece.bracket == pieces_.list[rows_.back().begin].bracket && !multiline_ &&
           !starts_group(piece);
  }
  /// Quoted and unquoted keys belong to the same group.
  bool is_same_group(std::uint32_t i) const {
    const auto group = [&](std::uint32_t item) {
      const K kind = pieces_.list[item].kind;
      return kind == K::string || kind == K::string_head ? K::identifier : kind;
    };
    return group(i) == group(rows_.back().begin);
  }

  bool starts_group(const Piece& piece) const {
    const auto own_line = [](const Comment& comment) { return !comment.trailing && !comment.continuation; };
    const auto comments = pieces_.comments.begin();
    return piece.blank_before ||
           std::any_of(comments + piece.first_comment, comments + piece.end_comment, own_line);
  }

  void finish() {
    const auto width = [&](Row row) { return pieces_.list[row.sign].end - pieces_.list[row.begin].begin; };
    std::uint32_t widest = 0;
    for (const auto row : rows_) widest = std::max(widest, width(row));
    for (const auto row : rows_) placements_[row.sign].padding = widest - width(row);
    rows_.clear();
  }

  const Pieces& pieces_;
  std::vector<Placement>& placements_;
  std::vector<Row> rows_;
  bool multiline_ = false;  // the current line contains a multi-line string
};

}  // namespace

void align(const Pieces& pieces, std::vector<Placement>& placements) {
  Aligner(pieces, placements).run();
}

namespace {

class Writer {
 public:
  Writer(const Pieces& pieces, const std::vector<Placement>& placements)
      : pieces_(pieces), placements_(placements) {}

  std::string run() {
    for (std::size_t i = 0; i < pieces_.list.size(); ++i) add(pieces_.list[i], placements_[i]);
    return std::move(out_);
  }

 private:
  void add(const Piece& piece, const Placement& place) {
    if (place.comma) out_ += ',';
    const bool closes = is_closing_bracket(piece.kind);
    at_start_ = piece.first || out_.empty();
    for (auto i = piece.first_comment; i < piece.end_comment; ++i) {
      add_comment(pieces_.comments[i], place.indent + (closes ? 2 : 0));
    }
    if (piece.kind == K::end) return end_line();
    if (place.begins_line) {
      begin_line(place.indent, piece.blank_before && piece.element);
    } else {
      out_.append(place.comma || piece.spaced, ' ');
    }
    out_.append(place.padding, ' ');
    if (piece.multiline) {
      add_multiline(piece);
    } else {
      out_ += piece.text;
    }
  }

  void add_comment(const Comment& comment, std::uint32_t indent) {
    if (comment.trailing) {
      out_ += ' ';
      comment_column_ = utf8::length(std::string_view(out_).substr(out_.rfind('\n') + 1));
    } else if (comment.continuation) {
      end_line();
      out_.append(comment_column_, ' ');
    } else {
      begin_line(indent, comment.blank_before);
      at_start_ = false;
    }
    out_ += comment.text;
  }

  void end_line() {
    if (!out_.empty()) out_ += '\n';
  }

  /// Blank lines at the start of a block or file are dropped.
  void begin_line(std::uint32_t indent, bool blank_before) {
    end_line();
    if (blank_before && !at_start_) out_ += '\n';
    out_.append(indent, ' ');
    indent_ = indent;
  }

  /// Writes a multi-line string, replacing its stripped indentation with the new one.
  void add_multiline(const Piece& piece) {
    auto rest = piece.text;
    for (bool first = true;; first = false) {
      const auto end = std::min(rest.find_first_of("\r\n"), rest.size());
      add_string_line(rest.substr(0, end), first, piece);
      if (end == rest.size()) return;
      out_ += '\n';
      rest.remove_prefix(end + (rest.substr(end, 2) == "\r\n" ? 2 : 1));
    }
  }
  void add_string_line(std::string_view line, bool first, const Piece& piece) {
    if (!first && piece.reindented && line.starts_with(piece.margin)) {
      line.remove_prefix(piece.margin.size());
      if (!line.empty()) out_.append(indent_ + 2, ' ');
    }
    out_ += line;
  }

  const Pieces& pieces_;
  const std::vector<Placement>& placements_;
  std::string out_;
  bool at_start_ = true;      // at the start of a block or file
  std::uint32_t indent_ = 0;  // of the current line
  std::size_t comment_column_ = 0;
};

}  // namespace

std::string write(const Pieces& pieces, const std::vector<Placement>& placements) {
  return Writer(pieces, placements).run();
}

}  // namespace herdc::format
