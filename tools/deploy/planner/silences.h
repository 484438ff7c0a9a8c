#pragma once

#include "tools/deploy/planner/planner.h"

namespace herdc::deploy {

/// Returns the subjects whose alerts a plan may cause although it goes well: "HOST", "HOST/SERVICE", and
/// "/PROXY/BACKEND" for a route on all hosts. The alerts themselves hide the effects of these.
Names disturbed_by(const Plan& plan, const Scope& scope);

}  // namespace herdc::deploy
