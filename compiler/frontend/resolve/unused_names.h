#pragma once

#include "compiler/frontend/resolve/symbol_table.h"

namespace herdc::sema {

/// Warns about the project's unreferenced params, lets, volumes, secrets, images and bases.
void report_unused_names(const Module& project, const References& references, DiagnosticSink& sink);
/// Warns about `${name}` in a string where `\(name)` was probably intended.
void report_literal_names(const References& references, DiagnosticSink& sink);

}  // namespace herdc::sema
