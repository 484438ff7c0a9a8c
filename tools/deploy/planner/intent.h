#pragma once

#include "tools/deploy/planner/record.h"

/// Makes each `previous` block and each suppression of a plan check count for one change. The deployment
/// record has the entries of those that have been used, for as long as the source keeps them.
namespace herdc::deploy {

/// Returns the statements that have not been used yet. An option that names a volume replaces its `previous`
/// block.
Deployment::Intent pending_intent(const Scope& scope, const Record& record);

/// Marks the `previous` blocks as used whose services, jobs and apps are all completed, and forgets the data
/// that they leave behind. If the whole cluster is complete, also forgets those that have left the source.
void record_relocations(const Deployment& cluster, const Updated& updated, Record& record);

/// Returns the hosts that a declared restore takes a volume away from, and that may therefore be unreachable.
Names presumably_lost_hosts(const Deployment::Intent& intent);

}  // namespace herdc::deploy
