#pragma once

#include <string>
#include <vector>

#include "tools/plan/preview.h"

namespace herdc::diff {

/// Finds the apps and jobs that leave a scheduler but stay declared, and takes their removals and additions
/// out of `resource_changes`.
std::vector<Move> extract_moves(const Revision& before, const Revision& after,
                                std::vector<ResourceChange>& resource_changes);

/// Returns "app shop from nomad to k8s" or "40 apps from nomad to k8s: account, admin, archive, …".
std::string format_move(const Move& move);

}  // namespace herdc::diff
