#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "compiler/frontend/syntax/tokens.h"
#include "compiler/support/source/source_map.h"

namespace herdc::format {

using TokenKind = syntax::TokenKind;

inline constexpr std::uint32_t no_index = 0xFFFFFFFF;

struct Comment {
  std::string_view text;
  bool trailing;      ///< follows code on the same line
  bool blank_before;  ///< preceded by a blank line
  bool continuation;  ///< continues the trailing comment above it, in the same column
};

/// A token with its layout context. Separating commas and newlines are not pieces; `element` marks where they
/// were.
struct Piece {
  TokenKind kind = TokenKind::end;
  std::string_view text;
  /// The indentation that is stripped from each line of a multi-line string.
  std::string_view margin;
  bool reindented = false;  ///< a string that is reindented with the surrounding code
  bool multiline = false;   ///< spans several lines

  bool element = false;               ///< starts an item, a map entry or a list element
  bool first = false;                 ///< directly follows the enclosing bracket
  bool infix = false;                 ///< a binary operator
  bool spaced = false;                ///< preceded by a space when on the same line
  bool in_interpolation = false;      ///< inside an interpolation, where lines are never broken
  bool index = false;                 ///< a `[` that indexes a value
  bool comprehension = false;         ///< a bracket followed by `for`
  bool has_several_elements = false;  ///< a bracket with more than one element
  bool breakable = false;             ///< a `:` that allows a line break after it
  bool breaks = false;                ///< preceded by a line break in the source
  bool blank_before = false;          ///< preceded by a blank line, after any comments

  std::uint32_t bracket = no_index;  ///< index of the enclosing bracket, or of the matching opening bracket
  std::uint32_t closer = no_index;   ///< index of the matching closing bracket
  std::uint32_t first_comment = 0, end_comment = 0;  ///< range of the preceding comments
  /// The columns that the piece would occupy if the whole file were on one line.
  std::uint32_t begin = 0, end = 0;

  bool has_comments() const { return first_comment != end_comment; }
};

struct Pieces {
  std::vector<Piece> list;  ///< the last piece has kind `end`
  std::vector<Comment> comments;
};

/// Returns whether `bracket` stays on the line of its multi-line content. That holds for parentheses, and for
/// a list whose only element is a map or a list.
bool hugs(const std::vector<Piece>& list, std::uint32_t bracket);

/// Splits a file into pieces. The file must have no syntax errors.
Pieces read_pieces(const SourceMap& sources, FileId file);

bool is_opening_bracket(TokenKind kind);
bool is_closing_bracket(TokenKind kind);

}  // namespace herdc::format
