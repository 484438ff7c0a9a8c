#pragma once

#include <optional>
#include <string>
#include <vector>

#include "compiler/frontend/resolve/symbol_table.h"

/// Lexical scopes, for name resolution before evaluation.
namespace herdc::sema {

/// A linked list of the loop variables in scope, innermost first.
struct Locals {
  const ast::Name* name = nullptr;
  const ast::ForClause* loop = nullptr;  ///< declares `name`
  const Locals* outer = nullptr;
};

struct Scope {
  const Module* module = nullptr;
  const BlockDecl* block_decl = nullptr;
  const Locals* locals = nullptr;
  const schema::Type* wanted = nullptr;  ///< the expected type, or null if it is unknown

  Scope with(const Locals& inner) const { return {module, block_decl, &inner, wanted}; }
  Scope wanting(const schema::Type* type) const { return {module, block_decl, locals, type}; }
};

/// Returns the kinds that the expected type can refer to, or null if it is unknown or not a reference.
const std::vector<schema::BlockType>* wanted_kinds(const Scope& scope);

/// Returns whether `expr` is `environment.name`.
bool is_environment_name(const ast::Expr& expr);

/// Returns the block's `for` clause, or null.
const ast::ForClause* loop_of(const BlockDecl& block_decl);

/// Returns the span that declares `name`, an unknown span for a predefined name, or std::nullopt if it is not
/// in scope.
std::optional<Span> find_visible(std::string_view name, const Scope& scope);

/// Appends the names in scope to `names`, for suggestions. Skips declarations that have the wrong kind or
/// cannot have `member`.
void collect_names(const Scope& scope, std::vector<std::string>& names, std::string_view member = {});

}  // namespace herdc::sema
