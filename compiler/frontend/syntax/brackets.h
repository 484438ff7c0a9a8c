#pragma once

#include <span>
#include <string_view>

#include "compiler/frontend/syntax/reporter.h"
#include "compiler/frontend/syntax/tokens.h"

namespace herdc::syntax {

/// A bracket error. It is reported later, because the declaration may be matched again in repair mode.
struct BracketError {
  enum Kind {
    unclosed,
    unopened,
    unopened_list,
    unopened_map,
    fields_in_list,
    stray,
    wrong,
    too_early,
    on_next_line,
    too_deep
  } kind;
  Token at;
  Token other;  ///< the related bracket; for `unclosed`, the last token inside the brackets
};

/// The tokens of one top-level declaration, prepared for the parser.
struct MatchedDeclaration {
  std::vector<Token> tokens;
  std::vector<BracketError> errors;
  std::size_t end = 0;  ///< index of the first token after the declaration
  bool balanced = true;
  bool too_deep = false;
  bool swallowed_line = false;  ///< contains a bad token that may have swallowed brackets
};

enum class MatchMode {
  strict,  ///< stop at the first mismatch
  repair,  ///< infer missing brackets from the indentation and insert them
};

/// Matches the brackets of the declaration that starts at `raw[begin]`, and drops the newlines that separate
/// nothing. `text` is the source of the file.
MatchedDeclaration match_brackets(std::span<const Token> raw, std::size_t begin, std::string_view text,
                                  MatchMode mode, std::size_t max_nesting);

/// Returns the indentation, in bytes, of the line that contains `offset`.
std::size_t indentation(std::string_view text, std::size_t offset);
/// Returns whether the line at `raw[at]` clearly starts a top-level declaration, such as `service x {` or
/// `let x`.
bool looks_like_declaration(std::span<const Token> raw, std::size_t at);
/// Returns whether the line at `raw[at]` could start an item of a body, such as `cpus = 1` or `env {`.
bool looks_like_item(std::span<const Token> raw, std::size_t at);

}  // namespace herdc::syntax
