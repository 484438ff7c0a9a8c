#pragma once

#include "tools/deploy/planner/draft.h"

namespace herdc::deploy {

/// Refuses to take one of the `deployed` workloads away from a host that reports files in its local backups,
/// unless those move too. local_backups.py in the playbook is its twin.
void guard_local_backups(const Names& deployed, Draft& draft);

}  // namespace herdc::deploy
