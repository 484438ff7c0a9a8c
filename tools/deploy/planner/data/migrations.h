#pragma once

#include "tools/deploy/planner/draft.h"

/// A job without a schedule runs once, and its host records that. A restore can undo its effects, so the
/// record must then forget the runs that are newer than the data.
namespace herdc::deploy {

/// Finds the jobs without a schedule that depend on a volume which is restored, or which --init-volume gives
/// up on all hosts. Lists them in the move or in the update of the service, and adds their steps.
/// Call it after the steps of the hosts have been added, and before those of the moves.
void plan_migrations(Draft& draft);

}  // namespace herdc::deploy
