#pragma once

#include <optional>
#include <vector>

#include "compiler/model/topology/engines/agents.h"
#include "compiler/model/views.h"
#include "compiler/support/diagnostics/sink.h"

/// The rules that check whether the agents of a scheduler have room for its apps.
namespace herdc::backend {

/// The pools and apps of a scheduler, and the ways in which its engine differs from others.
struct Capacity {
  std::vector<model::SlavesView> pools;
  std::vector<model::AppView> apps;
  /// Returns the memory that each agent of a pool offers to tasks, or std::nullopt if it is unknown.
  std::optional<model::Bytes> (*offered_memory)(const model::Declaration& pool) = nullptr;
  /// Returns the number of new tasks that an upgrade must place before it stops an old one.
  std::int64_t (*spare_tasks)(const model::Model& model, model::AppView app,
                              std::int64_t instances) = nullptr;
  /// Whether a group gets a second task only after there are as many groups as GROUP_BY specifies.
  bool waits_for_groups = false;
  bool constraints_ignore_old_tasks = false;  ///< whether they count only the tasks of the new version
  bool one_volume_per_agent = false;  ///< whether each task with a persistent volume needs its own agent
};

/// Warns if `agents`, the agents of the pools, have no room for the tasks of an app or for its upgrade.
void check_task_placement(const model::Model& model, const Capacity& capacity,
                          std::vector<topology::Agent> agents, DiagnosticSink& sink);

/// Warns if all apps together request more CPUs or memory than all agents offer.
void check_total_capacity(const Capacity& capacity, DiagnosticSink& sink);

}  // namespace herdc::backend
