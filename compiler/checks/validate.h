#pragma once

#include <vector>

#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::checks {

/// Checks the constraints that the schema cannot express: value ranges, mutually exclusive fields and unique
/// addresses. Unlike the rules, it also runs on a model with errors, and then checks the fields that exist.
///
/// Returns the declarations that later phases must treat as invalid.
std::vector<model::DeclId> validate(const model::Model& model, DiagnosticSink& sink);

}  // namespace herdc::checks
