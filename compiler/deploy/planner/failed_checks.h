#pragma once

#include "compiler/deploy/planner/report.h"
#include "compiler/deploy/planner/scope.h"

namespace herdc::deploy {

/// Returns the failed checks of a service in the report of its host, or those of the host itself if `service`
/// is empty. Omits the routes that need no server, and the servers on the hosts outside `scope`.
std::vector<CheckReport> failed_checks(const Scope& scope, const HostReport& report,
                                       const std::string& service);

}  // namespace herdc::deploy
