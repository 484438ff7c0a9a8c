#pragma once

#include <map>
#include <string>
#include <vector>

#include "compiler/model/topology/engines/agents.h"

namespace herdc::topology {

/// One entry of an app's `constraints`, such as `["rack", "GROUP_BY", "3"]`.
struct Constraint {
  std::string field;
  std::string operation;  ///< in uppercase; Marathon accepts any letter case
  std::string value;      ///< empty if the constraint has none
  Span span;
};

/// Returns the constraints that are equivalent to the `placement` of an app or a job: `UNIQUE` for
/// `one_per_host`, `CLUSTER` for `attributes`, and `GROUP_BY` without a value for `spread`.
std::vector<Constraint> placement_constraints(const model::Declaration& workload);

/// Returns the `constraints` of an app in source order, followed by the `placement_constraints` of an app or
/// a job. They are not validated.
std::vector<Constraint> constraints_of(const model::Declaration& workload);

/// An index of the agents on which tasks may run. Results are cached, because most apps share constraints.
class Placement {
 public:
  /// The agents that satisfy a list of constraints.
  struct Match {
    std::vector<const Agent*> agents;
    std::map<model::DeclId, std::int64_t> pools;  ///< the number of matching agents per pool
    Constraint last;  ///< if `agents` is empty, the constraint that excluded the last agent
  };

  /// Indexes the Mesos agents.
  explicit Placement(const model::Model& model) : Placement(model, agents_of(model)) {}
  Placement(const model::Model& model, std::vector<Agent> agents);

  /// Returns all agents. Their attributes include `hostname`, which constraints use like an attribute.
  const std::vector<Agent>& agents() const { return agents_; }

  /// Returns the agents that satisfy all `constraints`. A constraint that herdc cannot evaluate, such as one
  /// with Java-only pattern syntax, excludes no agent. The result lives as long as this object.
  const Match& match(const std::vector<Constraint>& constraints);

 private:
  std::vector<Agent> agents_;
  std::map<std::string, Match> cache_;
};

}  // namespace herdc::topology
