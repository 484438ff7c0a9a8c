#pragma once

#include "tools/deploy/planner/draft.h"

/// The containers that the source no longer has on their hosts, and the single services that replace them.
/// The playbook's removals.py is the twin of this file, and tests/cli/deploy/single.py tests both.
namespace herdc::deploy {

/// Returns those that the hosts report, and those that the record has on a host that has reported none.
Placements find_leftovers(const Draft& draft);

/// Sets `Draft::successions` for the leftovers that have to stop before a single service starts. Refuses the
/// deployment if it cannot stop one of them.
void plan_successions(Draft& draft);

}  // namespace herdc::deploy
