#pragma once

#include <optional>

#include "compiler/frontend/syntax/brackets.h"

namespace herdc::syntax {

/// An iterator over the top-level declarations of a file.
///
/// Each declaration has balanced brackets and bounded nesting, and contains only the newlines that act as
/// separators. Declarations that share a line are returned together.
class DeclarationSplitter {
 public:
  /// `tokens` must end with a token of kind `end`.
  DeclarationSplitter(std::span<const Token> tokens, Reporter& reporter)
      : raw_(tokens), reporter_(reporter) {}

  /// Returns the tokens of the next declaration followed by an `end` token, or std::nullopt at the end of the
  /// file. Reports and skips declarations that exceed the nesting limit.
  std::optional<std::vector<Token>> next();
  /// Returns whether error recovery dropped or inserted any token.
  bool repaired() const { return repaired_; }

 private:
  bool skip_to_declaration();
  bool skip_after_early_close();
  std::size_t last_token_before(std::size_t index) const;
  MatchedDeclaration match_declaration(std::size_t begin);

  const std::span<const Token> raw_;
  Reporter& reporter_;
  std::size_t at_ = 0;
  std::size_t unbalanced_ = 0;
  std::size_t last_ = 0;                 // last token of the previous declaration
  std::size_t early_close_checked_ = 0;  // `skip_after_early_close` has searched up to this index
  bool repaired_ = false;
};

}  // namespace herdc::syntax
