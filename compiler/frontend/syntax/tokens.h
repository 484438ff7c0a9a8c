#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "compiler/frontend/syntax/ast.h"

namespace herdc::syntax {

enum class TokenKind : std::uint8_t {
  end = 0,  ///< end of input
#define TOKEN(name, grammar_name, spelling) name,
#include "compiler/frontend/syntax/tokens.def"
#undef TOKEN
};

/// A token: its kind and its byte range in the source.
struct Token {
  TokenKind kind = TokenKind::end;
  bool starts_line = false;  ///< first token on its line
  /// Set on a bad token that extends to the end of its line and may have swallowed brackets.
  bool swallowed_line = false;
  std::uint32_t begin = 0;
  std::uint32_t end = 0;
};
static_assert(sizeof(Token) <= 32);

/// The tokens and comments of one file. The last token has kind `end`.
struct TokenList {
  std::vector<Token> tokens;
  std::vector<ast::Comment> comments;
  bool incomplete = false;  ///< part of the file was skipped after an error
};

/// Returns the fixed spelling of `kind`, such as "=" or "from", or "" if it varies.
std::string_view spelling(TokenKind kind);
bool is_keyword(TokenKind kind);
std::vector<std::string_view> all_keywords();
bool is_comparison(TokenKind kind);
/// Returns whether `kind` is a binary operator. `-` can also be a prefix operator.
bool is_infix(TokenKind kind);
/// Returns whether an operand can end with a token of this kind.
bool ends_operand(TokenKind kind);
bool starts_operand(TokenKind kind);
/// Returns whether `kind` opens a bracket or an interpolation. `string_mid` both closes and opens one.
bool opens(TokenKind kind);
bool closes(TokenKind kind);
/// Returns the kind of the token that closes `opener`.
TokenKind closer_of(TokenKind opener);
/// Returns the keyword kind of `word`, or `identifier` if it is not a keyword.
TokenKind word_kind(std::string_view word);

}  // namespace herdc::syntax
