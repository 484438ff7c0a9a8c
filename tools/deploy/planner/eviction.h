#pragma once

#include "tools/deploy/planner/draft.h"

/// The hosts that have left the source. The others lock them out during their setup, so they need no step.
namespace herdc::deploy {

/// Adds a note with the secrets of each recorded host that the source lacks.
void note_evictions(Draft& draft);

/// Adds the secrets of each host to `record`. Forgets the evicted hosts once `plan` has updated all others.
void record_secrets(const Scope& scope, const Plan& plan, Record& record);

/// Returns whether the last deployment had `host`, according to `records`, which are keyed by host. An
/// evicted host still has a record with its name, so its own counts only if there is no other.
bool was_deployed_to(const std::string& host, const std::map<std::string, Record>& records);

/// Returns the hosts of an `earlier` version that `present` lacks, has retired, or reaches at another
/// address.
Names former_hosts(const std::vector<Deployment::Host>& earlier,
                   const std::vector<Deployment::Host>& present);

}  // namespace herdc::deploy
