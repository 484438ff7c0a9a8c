#pragma once

#include "compiler/backend/api/changes.h"

namespace herdc::diff {

/// Describes the changes that only `herdc deploy` can make, because they need steps on several services or
/// hosts in a certain order: "port 80/tcp passes from web to edge". The playbook refuses them. The result is
/// sorted.
std::vector<std::string> changes_that_need_planner(const backend::PlanContext& context);

}  // namespace herdc::diff
