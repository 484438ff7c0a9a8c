#pragma once

#include <set>

#include <set>

#include "compiler/model/lock/lock.h"
#include "tools/lock/settings.h"

namespace herdc::pin {

/// Resolves those of the hosts' DNS `names` that `lock` lacks or that `--refresh` selects, and prints each
/// change. Prefers IPv4. Fails for a name with no address, with several, or with a loopback address.
Status pin_addresses(const std::set<std::string>& names, const Settings& settings, sema::Lock& lock,
                     Environment& environment);

}  // namespace herdc::pin
