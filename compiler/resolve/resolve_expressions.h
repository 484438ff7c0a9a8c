#pragma once

#include <map>
#include <string>

#include "compiler/base/spelling.h"
#include "compiler/resolve/mentions.h"
#include "compiler/resolve/scope.h"

namespace herdc::sema {

/// Finds every bare name and every function that expressions name.
class ExpressionResolver {
 public:
  ExpressionResolver(const SymbolTable& outline, DiagnosticSink& sink) : outline_(outline), sink_(sink) {}

  void resolve(const ast::Expr& e, const Scope& scope);
  void resolve(const ast::Text& text, const Scope& scope) { visit(text, Span{}, scope); }
  /// Its name is a good one, and hides nothing.
  void loop_variable(const ast::Name& name, const Scope& scope);
  void refuse_shadow(std::string_view name, Span span, const Scope& scope);
  /// All that was named so far.
  References take_mentions() { return std::move(mentions_); }

 private:
  void visit(const ast::None&, Span, const Scope&) {}
  void visit(const ast::Bool&, Span, const Scope&) {}
  void visit(const ast::Number&, Span, const Scope&) {}
  void visit(const ast::Text& text, Span, const Scope& scope);
  void visit(const ast::NameRef& ref, Span span, const Scope& scope);
  void visit(const ast::Call& call, Span span, const Scope& scope);
  void visit(const ast::EveryKind& every, Span span, const Scope& scope);
  void visit(const ast::List& list, Span, const Scope& scope);
  void visit(const ast::Map& map, Span, const Scope& scope);
  void visit(const ast::Comprehension& c, Span, const Scope& scope);
  void visit(const ast::If& node, Span, const Scope& scope);
  void visit(const ast::Chain& chain, Span, const Scope& scope);
  void visit(const ast::Not& node, Span, const Scope& scope);
  void visit(const ast::Negate& node, Span, const Scope& scope);
  void visit(const ast::Access& access, Span, const Scope& scope);
  void find_literals(const ast::TextPart& part, const Scope& scope);
  void find_literals(const ast::TextPart& part, std::string_view open, std::string_view close,
                     const Scope& scope);
  void map_key(const ast::Key& key, const Scope& scope, std::map<std::string, Span>& keys);
  /// What a name is a part of, should all of that have been meant as text: `prod.example.com`, `53/udp`.
  struct Quotable {
    std::string text;  ///< "" when it cannot have been
    Span span;
    std::string_view member = {};  ///< that is read of it: `ports`
  };
  void name(const std::string& name, const Quotable& whole, Span span, const Scope& scope);
  Suggestion meant_by(const std::string& name, const Quotable& whole, const Scope& scope) const;
  void unknown_name(const std::string& name, const Quotable& whole, Span span, const Scope& scope);
  /// `environment.name == "stagin"` would never hold.
  void compare_environment(const ast::Expr& one, const ast::Expr& other, const Scope& scope);
  void unknown_function(const ast::Name& name);

  const SymbolTable& outline_;
  DiagnosticSink& sink_;
  References mentions_;
};

}  // namespace herdc::sema
