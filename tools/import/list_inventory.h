#pragma once

#include <string>
#include <vector>

#include "compiler/support/base/result.h"
#include "compiler/support/platform/environment.h"

namespace herdc::importer {

/// Runs `ansible-inventory --list`, which merges the groups and the variables of all `sources`, and returns
/// its output. Fails with Ansible's reason if it cannot parse one of them.
Result<std::string> list_inventory(const std::vector<std::string>& sources,
                                   platform::Environment& environment);

}  // namespace herdc::importer
