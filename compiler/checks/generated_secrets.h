#pragma once

#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::checks {

/// Reports each `generate` of a secret that is not a path in a directory of the project, or whose file is
/// part of a build context.
void validate_generated_secrets(const model::Model& model, DiagnosticSink& sink);

}  // namespace herdc::checks
