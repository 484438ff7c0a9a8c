#pragma once

#include <vector>

#include "compiler/model/topology/engines/agents.h"

namespace herdc::topology {

/// Returns the ports that the scheduler can give to tasks, sorted and disjoint, for each host of a valid
/// pool.
///
/// Those of SSH, of the agent and of the host's services are left out even if the scheduler offers them,
/// because they have their own clients.
std::vector<Ranges> task_ports(const model::Model& model, model::SlavesView pool);

}  // namespace herdc::topology
