#pragma once

#include <set>
#include <string>
#include <vector>

#include "compiler/model/topology/placement.h"

namespace herdc::topology {

/// Finds the declared agents that can run an app or a job, on any of its schedulers.
class Candidates {
 public:
  explicit Candidates(const model::Model& model);

  /// Returns the agents that satisfy the constraints of `workload`. They live as long as this object.
  std::vector<const Agent*> agents_for(const model::Declaration& workload);
  /// Returns the architectures of those agents, and of the nodes of a scheduler that has its own.
  std::set<std::string> architectures(const model::Declaration& workload);

 private:
  const model::Model& model_;
  Placement mesos_agents_, nomad_clients_;
};

/// Returns whether the agents of `pool` belong to a scheduler of `workload`, whatever its constraints are.
bool serves(const model::Model& model, model::SlavesView pool, const model::Declaration& workload);

}  // namespace herdc::topology
