#pragma once

#include "compiler/frontend/resolve/symbol_table.h"

namespace herdc::sema {

/// Resolves a param's type annotation in the given module. Reports an error and returns std::nullopt on
/// failure.
std::optional<schema::Type> type_of(const ast::Type& type, const SymbolTable& symbols, const Module& module,
                                    DiagnosticSink& sink);

}  // namespace herdc::sema
