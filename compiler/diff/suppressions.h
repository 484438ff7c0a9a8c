#pragma once

#include "compiler/backend/api/changes.h"

namespace herdc::diff {

/// Removes the diagnostics since `mark` that the new revision suppresses, and offers that for the other
/// errors.
///
/// A suppression is about one change, so it counts only if the old revision lacks it or has another reason.
void apply_suppressions(const backend::Transition& transition, std::size_t mark, DiagnosticSink& sink);

}  // namespace herdc::diff
