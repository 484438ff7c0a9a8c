#pragma once

#include <string>
#include <vector>

#include "compiler/diff/preview.h"

namespace herdc::diff {

/// Finds the apps and jobs that leave a scheduler but stay declared, and takes their removals and additions
/// out of `resource_changes`. Reports data that stays behind (HERD7052).
std::vector<Move> extract_moves(const Revision& before, const Revision& after,
                                const backend::PlanScope& scope,
                                std::vector<ResourceChange>& resource_changes, DiagnosticSink& sink);

/// Returns "app shop from nomad to k8s" or "40 apps from nomad to k8s: account, admin, archive, …".
std::string format_move(const Move& move);

}  // namespace herdc::diff
