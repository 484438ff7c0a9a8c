#pragma once

#include "compiler/backend/api/changes.h"

namespace herdc::diff {

/// Reports HERD7057 for the changes that only `herdc deploy` can make, because they need steps on several
/// services or hosts in a certain order. Returns their sorted descriptions: "port 80/tcp passes from web to
/// edge".
std::vector<std::string> check_playbook_refusals(const backend::PlanContext& context);

}  // namespace herdc::diff
