#pragma once

#include "compiler/images/contexts.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::image {

/// Sets `source`, `options`, `flags` and `features` of the valid image `id`, for the first of the
/// context's `architectures`.
///
/// Reports an unknown `target`, secrets in `build_args`, network access in a hermetic image, and the findings
/// of `check_source_context`.
void add_build_inputs(const model::Model& model, model::DeclId id, Context& context, DiagnosticSink& sink);

}  // namespace herdc::image
