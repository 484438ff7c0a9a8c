#pragma once

#include "compiler/frontend/syntax/ast.h"
#include "compiler/model/schema/schema.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::sema {

/// Returns whether `check_unordered` reports an error for `value`.
bool has_misplaced_unordered(const ast::Expr& value, const schema::Type& type);

/// Reports `unordered(x)` where `type` expects a reference to `x`. A reference always creates a dependency,
/// so the call would silently have no effect.
void check_unordered(const ast::Expr& value, const schema::Type& type, std::string_view field,
                     DiagnosticSink& sink);

}  // namespace herdc::sema
