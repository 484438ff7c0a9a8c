#pragma once

#include <functional>

#include "compiler/frontend/resolve/symbol_table.h"

namespace herdc::sema {

/// Warns about the project's unreferenced params, lets, volumes, secrets, images and bases.
void report_unused_names(const Module& project, const References& references, DiagnosticSink& sink);
/// Reports `${name}` in a string where `\(name)` was probably intended, as an error if it `is_harmful`.
void report_literal_names(const References& references,
                          const std::function<bool(std::string_view written)>& is_harmful,
                          DiagnosticSink& sink);

}  // namespace herdc::sema
