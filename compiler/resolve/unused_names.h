#pragma once

#include "compiler/resolve/outline.h"

namespace herdc::sema {

/// Params, lets, volumes, secrets, images and bases of the project that nothing names.
void report_unused_names(const Module& project, const References& mentions, DiagnosticSink& sink);
/// `${name}` where a value was meant.
void report_literal_names(const References& mentions, DiagnosticSink& sink);

}  // namespace herdc::sema
