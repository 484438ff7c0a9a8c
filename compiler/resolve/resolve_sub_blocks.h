#pragma once

#include <map>
#include <optional>
#include <string>

#include "compiler/resolve/resolve_expressions.h"

namespace herdc::sema {

/// Finds what sub-blocks name: `env { … }`, `route "x" { … }`, `health { … }`.
class SubBlockResolver {
 public:
  SubBlockResolver(const SymbolTable& outline, ExpressionResolver& expressions, DiagnosticSink& sink)
      : outline_(outline), expressions_(expressions), sink_(sink) {}

  /// Of the body of `blueprint`. `written` are the keys that its other blocks of the same name write.
  void check(const ast::Block& block, BlockDecl& blueprint, const Scope& scope,
             std::map<std::string, Span>& written);

 private:
  using Written = std::map<std::string, Span>;

  void body_of(const ast::Block& block, const schema::Type& type, BlockDecl& blueprint, const Scope& scope,
               Written& written);
  void param_block(const ast::Block& block, BlockDecl& blueprint, const Scope& scope, Written& written);
  void entry_block(const ast::Block& block, const schema::Type& type, const Scope& scope, Written& written);
  void entry_body(const ast::Block& block, const schema::Type& type, const Scope& scope, Written& written);
  void entry_label(const ast::Key& label, const Scope& scope, Written* written);
  void refuse_from(const ast::Block& block);
  bool sub_block_header(const ast::Block& block, const schema::Type& type, const Scope& scope);
  void sub_block(const ast::Body& body, const schema::Type& type, std::string_view name, const Scope& scope,
                 Written& written);
  void nested_block(const ast::Block& block, const schema::Type& type, const Scope& scope, Written& written);
  void entry_key(const ast::Key& key, const schema::Type& type, Written& written);
  const schema::Type* entry_type(const schema::Type& type, const ast::Name& name);

  const SymbolTable& outline_;
  ExpressionResolver& expressions_;
  DiagnosticSink& sink_;
  bool unknown_entry_ = false;  ///< in the sub-block at hand
};

/// One layer writes a key once.
void refuse_twice(const ast::Name& name, std::map<std::string, Span>& written, DiagnosticSink& sink);

}  // namespace herdc::sema
