#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "compiler/frontend/syntax/tokens.h"

/// An adapter for the ANTLR runtime that converts tokens to a plain parse tree.
namespace herdc::syntax::antlr_adapter {

enum class Rule : std::uint8_t {
#define RULE(name, grammar_name) name,
#include "compiler/frontend/syntax/antlr/rules.def"
#undef RULE
};

/// A parse tree node: one grammar rule that matched the tokens [begin, end). Only rules are children; tokens
/// are not.
struct Node {
  Rule rule = Rule::file;
  bool broken = false;  ///< contains a parse error, not counting errors in nested items
  std::uint32_t begin = 0;
  std::uint32_t end = 0;
  std::vector<Node> children;

  bool operator==(const Node&) const = default;
};

/// A parse error at the token with index `token`.
struct ParseError {
  std::uint32_t token = 0;
  std::uint32_t item = 0;  ///< first token of the enclosing item or map entry
  Rule rule = Rule::file;  ///< the innermost rule being parsed
};

struct ParseResult {
  Node file;
  std::vector<ParseError> errors;
  std::string failure;  ///< set after an internal error; the other members are then empty
};

/// Parses one declaration from `DeclarationSplitter`. After an error, resumes after the enclosing item or map
/// entry. Throws only `std::bad_alloc`.
ParseResult parse_tokens(std::span<const Token> tokens);

}  // namespace herdc::syntax::antlr_adapter
