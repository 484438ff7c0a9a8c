#pragma once

#include "compiler/frontend/syntax/antlr/token_stream.h"
#include "compiler/frontend/syntax/antlr/tree.h"

namespace herdc::syntax::antlr_adapter {

/// The error recovery strategy. It records each error once, unwinds to the enclosing item or map entry, and
/// resumes at the newline, comma or bracket that ends it. It never inserts tokens or consumes a newline.
class ErrorStrategy final : public antlr4::ANTLRErrorStrategy {
 public:
  explicit ErrorStrategy(std::span<const Token> tokens) : tokens_(tokens) {}

  std::vector<ParseError> errors;

  void reset(antlr4::Parser*) override { unwinding_ = false; }
  antlr4::Token* recoverInline(antlr4::Parser* parser) override;
  void recover(antlr4::Parser* parser, std::exception_ptr cause) override;
  void sync(antlr4::Parser* parser) override;
  bool inErrorRecoveryMode(antlr4::Parser*) override { return unwinding_; }
  void reportMatch(antlr4::Parser*) override {}
  void reportError(antlr4::Parser* parser, const antlr4::RecognitionException& error) override;

 private:
  void note(antlr4::ParserRuleContext* context, std::size_t token);
  std::size_t end_of_item(std::size_t begin, std::size_t at_least) const;
  std::size_t body_of_item(std::size_t begin, std::size_t failed, std::size_t end) const;

  std::span<const Token> tokens_;
  bool unwinding_ = false;  // an exception is propagating to the enclosing item
};

}  // namespace herdc::syntax::antlr_adapter
