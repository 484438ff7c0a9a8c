#pragma once

#include "tools/deploy/planner/draft.h"
#include "tools/deploy/planner/routes/route_moves.h"

/// Plans the routes, ports and volumes that pass from one service to another. After each step of the plan:
///
/// - each proxy sends requests only to containers that can serve them, in the sense of route_moves.h;
/// - no two containers have the same port or exclusive volume, unless the source declares that;
/// - no single service runs beside its predecessor.
namespace herdc::deploy {

/// The ports and volumes that pass between services, and the proxies whose routes change.
struct Handovers {
  std::vector<Transfer> transfers;
  std::vector<ProxyChange> proxies;
};

/// Finds the handovers, and adds the steps that stop a giver and that confirm the routes of a proxy. Refuses
/// the deployment if its scope has only one side of a handover.
Handovers plan_handovers(Draft& draft);

/// Reorders the stages that update services, agents, apps and proxies, adds those that hold routes, and sets
/// `Step::handover`. Refuses the deployment if no order frees each port and volume before it is needed.
std::vector<Stage> order_handovers(std::vector<Stage> stages, const Handovers& handovers, Draft& draft);

/// Returns the declared names of the services and apps whose containers `step` starts, reloads or stops.
Names changed_by(const Step& step, const Draft& draft);

}  // namespace herdc::deploy
