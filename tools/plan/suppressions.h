#pragma once

#include "compiler/backend/api/changes.h"

namespace herdc::diff {

/// Removes the diagnostics since `mark` that `model` suppresses, and offers that for the other errors.
///
/// A suppression is about one change, so it does not count if `used` has it with the same reason.
void apply_suppressions(const model::Model& model, const std::vector<model::PlanSuppression>& used,
                        std::size_t mark, DiagnosticSink& sink);

}  // namespace herdc::diff
