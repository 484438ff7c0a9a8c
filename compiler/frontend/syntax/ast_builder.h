#pragma once

#include "compiler/frontend/syntax/antlr/tree.h"
#include "compiler/frontend/syntax/reporter.h"

namespace herdc::syntax {

/// Converts the parse tree of one declaration and appends its valid items to `file`.
///
/// Reports the errors that the grammar cannot detect: invalid units and escapes, leading zeros, and missing
/// commas.
void build_ast(const antlr_adapter::Node& declaration, std::span<const Token> tokens, Reporter& reporter,
               ast::File& file);

}  // namespace herdc::syntax
