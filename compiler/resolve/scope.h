#pragma once

#include <optional>
#include <string>
#include <vector>

#include "compiler/resolve/outline.h"

/// Which names are visible where an expression stands, before anything has a value.
namespace herdc::sema {

/// Loop variables around an expression, innermost first.
struct Locals {
  const ast::Name* name = nullptr;
  const Locals* outer = nullptr;
};

struct Scope {
  const Module* home = nullptr;
  const BlockDecl* blueprint = nullptr;
  const Locals* locals = nullptr;
  const schema::Type* wanted = nullptr;  ///< of the field whose value stands there; null when nobody knows

  Scope with(const Locals& inner) const { return {home, blueprint, &inner, wanted}; }
  Scope wanting(const schema::Type* type) const { return {home, blueprint, locals, type}; }
};

/// The kinds of declarations that may stand there; null when it takes something else, or nobody knows.
const std::vector<schema::BlockType>* wanted_kinds(const Scope& scope);

/// The `for` clause in the header; null when there is none.
const ast::ForClause* loop_of(const BlockDecl& blueprint);

/// Where a visible name was declared; an unknown span for a root.
std::optional<Span> find_visible(std::string_view name, const Scope& scope);

/// Everything visible that may stand there, for suggestions; in front of `.ports`, no image.
void collect_names(const Scope& scope, std::vector<std::string>& names, std::string_view member = {});

}  // namespace herdc::sema
