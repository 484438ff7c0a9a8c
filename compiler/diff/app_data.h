#pragma once

#include "compiler/backend/api/changes.h"

namespace herdc::diff {

/// Reports the apps that would run without their data (HERD7036), and the apps and jobs that leave it on
/// another scheduler (HERD7052), unless a new `previous` block or `PlanScope` gives it up. This includes a
/// service that becomes an app, and the reverse. backend/docker/plan_checks.cpp has the rules for services.
void check_app_data(const backend::PlanContext& context);

}  // namespace herdc::diff
