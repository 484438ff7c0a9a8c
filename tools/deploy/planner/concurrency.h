#pragma once

#include "tools/deploy/planner/planner.h"

namespace herdc::deploy {

/// The most services that start on one host at once. Each needs a session of its SSH connection, of which
/// OpenSSH allows ten by default, and hardened servers fewer.
constexpr std::size_t max_concurrent_starts = 4;

/// Merges consecutive stages that only start independent services, so that their waits overlap. A stage that
/// stops a container is never merged, because a bad change must not take several services down at once.
std::vector<Stage> merge_independent_starts(std::vector<Stage> stages, const Deployment& cluster);

}  // namespace herdc::deploy
