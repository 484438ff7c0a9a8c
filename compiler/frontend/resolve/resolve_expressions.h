#pragma once

#include <map>
#include <string>

#include "compiler/frontend/resolve/references.h"
#include "compiler/frontend/resolve/scope.h"
#include "compiler/support/base/spelling.h"

namespace herdc::sema {

/// A visitor that resolves the names and function calls in expressions, and records the references.
class ExpressionResolver {
 public:
  ExpressionResolver(const SymbolTable& symbols, DiagnosticSink& sink, const ExpressionObserver& observe)
      : symbols_(symbols), sink_(sink), observe_(observe) {}

  void resolve(const ast::Expr& e, const Scope& scope);
  void resolve(const ast::String& text, const Scope& scope) { visit(text, Span{}, scope); }
  /// Checks that a loop variable has a valid name and shadows nothing.
  void loop_variable(const ast::Name& name, const Scope& scope);
  void check_shadowing(std::string_view name, Span span, const Scope& scope);
  /// Returns the references recorded so far.
  References take_references() { return std::move(references_); }

 private:
  void visit(const ast::None&, Span, const Scope&) {}
  void visit(const ast::Bool&, Span, const Scope&) {}
  void visit(const ast::Number&, Span, const Scope&) {}
  void visit(const ast::String& text, Span, const Scope& scope);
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
  void resolve_template(const ast::Call& call, Span span, const Scope& scope);
  void find_literals(const ast::StringPart& part, const Scope& scope);
  void find_literals(const ast::StringPart& part, std::string_view open, std::string_view close,
                     const Scope& scope);
  void map_key(const ast::Key& key, const Scope& scope, std::map<std::string, Span>& keys);
  /// The expression around a name, in case it is an unquoted string: `prod.example.com`, `53/udp`.
  struct Quotable {
    std::string text;  ///< "" if it cannot be a string
    Span span;
    std::string_view member = {};  ///< the accessed member, such as `ports`
  };
  void name(const std::string& name, const Quotable& whole, Span span, const Scope& scope);
  Suggestion suggest_name(const std::string& name, const Quotable& whole, const Scope& scope) const;
  void unknown_name(const std::string& name, const Quotable& whole, Span span, const Scope& scope);
  /// Reports a comparison with an unknown environment, such as `environment.name == "stagin"`.
  void compare_environment(const ast::Expr& one, const ast::Expr& other, const Scope& scope);
  void unknown_function(const ast::Name& name);

  const SymbolTable& symbols_;
  DiagnosticSink& sink_;
  const ExpressionObserver& observe_;
  References references_;
  Span template_call_;  ///< known while the text of a template is resolved
};

}  // namespace herdc::sema
