#pragma once

#include "tools/deploy/executor/hosts.h"

namespace herdc::deploy {

/// Fails if a host of the cluster has one of the secrets, because a second value would lock the services out
/// of their data. The failure is a clause, such as "ops1 already has token". Returns the hosts that have not
/// answered, whose scripts refuse a new value that their data would not accept.
Result<Names> require_new_secrets(const Names& names, const Hosts& hosts);

/// Fails in the same way for a secret of an app or a job that initializes data with its variables. A
/// scheduler has no such script, so no deployment would notice a second value.
Status require_guarded_secrets(const Names& names, const model::Model& model, const Deployment& cluster);

}  // namespace herdc::deploy
