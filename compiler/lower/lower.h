#pragma once

#include "compiler/eval/evaluator.h"
#include "compiler/model/removed_field.h"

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
  std::vector<model::RemovedField> removed;  ///< filled only if provenance is recorded
  std::optional<model::Model> combined;      ///< see `project_model`; empty if there is only one cluster

  /// Returns a model in which the declarations of all clusters are in use.
  const model::Model& project_model() const { return combined ? *combined : clusters.front().model; }
};

/// Every declaration with all its fields evaluated, the edges between them, and what of it is in use.
/// Of the first `count` entities: the others only try components that nobody uses.
model::Model build_model(Evaluator& evaluator, std::size_t count, const SymbolTable& outline,
                         DiagnosticSink& sink);

/// Phase 4: names resolved, layers stacked, headers expanded, every field of every declaration evaluated and
/// of the schema's type. `lock` is what herd.lock says; a base in use that it does not pin is reported.
Lowered lower(const Program& program, const BuildConfig& choices, const Lock& lock, const FileSystem& project,
              const FileSystem& standard, SourceMap& sources, DiagnosticSink& sink,
              const Limits& limits = {});

/// "docker.io/library/debian:bookworm-20260824-slim", the name of a base in herd.lock.
std::string lock_name(const model::Declaration& base);

/// `--print=model`
std::string dump(const model::Model& model);

}  // namespace herdc::sema
