#pragma once

#include "tools/deploy/executor/hosts.h"

namespace herdc::deploy {

/// Fails unless each host of the cluster confirms that it has none of the secrets, because a second value
/// would lock the services out of their data. The failure is a clause, such as "ops1 already has token".
Status require_new_secrets(const Names& names, const Hosts& hosts);

}  // namespace herdc::deploy
