#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "compiler/frontend/resolve/symbol_table.h"
#include "compiler/model/lock/lock.h"
#include "compiler/model/model.h"

/// Lowering turns the evaluated program into the model that checks and backends read. `Session` runs it.
namespace herdc::sema {

/// One cluster, ready to be checked and emitted.
struct LoweredCluster {
  std::string tree;  ///< the name of its generated directory
  /// Has all declarations of the project under the same ids. Those of other clusters are not `in_use`.
  model::Model model;
};

/// The result of lowering a project.
struct Lowered {
  /// Sorted by `tree`, and never empty: if an error left the project without a cluster, there is one entry
  /// whose `model.cluster` is invalid.
  std::vector<LoweredCluster> clusters = std::vector<LoweredCluster>(1);
  Lock lock;                    ///< the new contents of herd.lock, including newly assigned ordinals
  std::set<std::string> trees;  ///< the generated directories of all clusters in all environments
  std::set<std::string>
      dns_names;  ///< of the hosts that are given by name, whether or not herd.lock has them
  std::vector<model::RemovedField> removed;  ///< filled only if provenance is recorded
  std::optional<model::Model> combined;      ///< see `project_model`; empty if there is only one cluster
  /// The modules of the standard library that a Dockerfile names, but that are not loaded. If there are any,
  /// lowering has stopped, and the program must be loaded again with them.
  std::set<std::string> missing_modules;

  /// Returns a model in which the declarations of all clusters are in use.
  const model::Model& project_model() const { return combined ? *combined : clusters.front().model; }
};

/// Formats `model` for `--print=model`.
std::string dump(const model::Model& model);

}  // namespace herdc::sema
