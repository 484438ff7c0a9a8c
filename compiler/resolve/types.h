#pragma once

#include "compiler/resolve/outline.h"

namespace herdc::sema {

/// The type that a param's annotation means, in a file of `home`; nothing after a diagnostic.
std::optional<schema::Type> type_of(const ast::Type& type, const SymbolTable& outline, const Module& home,
                                    DiagnosticSink& sink);

}  // namespace herdc::sema
