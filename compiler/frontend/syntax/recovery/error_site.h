#pragma once

#include <fmt/format.h>

#include <algorithm>

#include "compiler/frontend/syntax/antlr/tree.h"
#include "compiler/frontend/syntax/reporter.h"

namespace herdc::syntax {

/// The position of a parse error, with accessors for the surrounding tokens.
struct ErrorSite {
  std::span<const Token> tokens;
  std::uint32_t at;    ///< index of the unexpected token
  std::uint32_t item;  ///< index of the first token of the enclosing item or map entry
  antlr_adapter::Rule rule;
  Reporter& reporter;

  TokenKind kind(std::uint32_t index) const {
    return index < tokens.size() ? tokens[index].kind : TokenKind::end;
  }
  TokenKind here() const { return kind(at); }
  TokenKind before() const { return at == 0 ? TokenKind::newline : kind(at - 1); }
  TokenKind after() const { return kind(at + 1); }
  TokenKind first() const { return kind(item); }
  const Token& token() const { return tokens[at]; }
  const Token& previous() const { return tokens[at == 0 ? 0 : at - 1]; }
  std::string_view text(std::uint32_t index) const { return reporter.text(tokens[index]); }
  /// Returns whether the unexpected token ends the line, element, bracket or declaration.
  bool at_end() const {
    return here() == TokenKind::newline || here() == TokenKind::end || here() == TokenKind::comma ||
           closes(here());
  }
  /// Returns the number of tokens of the item that precede the error.
  std::uint32_t read() const { return at - item; }
  bool in(std::initializer_list<antlr_adapter::Rule> rules) const {
    return std::find(rules.begin(), rules.end(), rule) != rules.end();
  }
};

inline bool one_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

/// Reports a misspelled keyword. Returns false, and reports nothing, if the error has another cause.
bool explain_spelling(const ErrorSite& site);

/// Reports a malformed item that starts with a keyword, such as `param` or `use`. Returns whether it did.
bool explain_keyword_item(const ErrorSite& site);

/// Reports a malformed field or block header. Returns whether the error is accounted for.
bool explain_item(const ErrorSite& site);

}  // namespace herdc::syntax
