#pragma once

#include "tools/deploy/planner/draft.h"

/// Keeps the name of a service that changes its host pointing at the host that runs it.
namespace herdc::deploy {

/// Returns the deployed services that use the name of one of the move's services, by each selected host that
/// has their container. That includes the hosts which they are about to leave, and those that --only
/// excludes.
std::map<std::string, std::vector<DataMove::Client>> find_clients(const DataMove& move, const Draft& draft);

/// Refuses to give `client` the new address of a service that --only keeps on its old host.
void guard_linked_services(const Deployment::Service& client, Draft& draft);

}  // namespace herdc::deploy
