#pragma once

#include "tools/deploy/planner/draft.h"

namespace herdc::deploy {

/// Compares the recorded ledger with the new one, and refuses the conflicts of the `deployed` workloads that
/// no move or restore of this deployment resolves. Unless `target` is null, also adds their diagnostics.
void guard_ledger(const Names& deployed, const Target* target, Draft& draft);

}  // namespace herdc::deploy
