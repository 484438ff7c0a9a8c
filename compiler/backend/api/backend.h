#pragma once

#include <limits>
#include <span>
#include <string>
#include <string_view>

#include "compiler/backend/api/changes.h"
#include "compiler/backend/api/engine.h"
#include "compiler/backend/api/state.h"
#include "compiler/checks/rule.h"
#include "compiler/formats/artifact/tree.h"
#include "compiler/images/contexts.h"
#include "compiler/model/graph/dependency_graph.h"
#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"
#include "compiler/support/source/provenance.h"

namespace herdc::backend {

/// The read-only input of a backend: one cluster without errors.
struct Input {
  const model::Model& model;
  const graph::DependencyGraph& graph;
  const image::Contexts& images;
  const SourceMap& sources;
  const Engines& engines;
  std::string tree = {};  ///< the name of the generated directory, including the environment
  std::size_t max_size = std::numeric_limits<std::size_t>::max();  ///< of all generated files, in bytes
};

using NodePorts = decltype(model::Model::node_ports);
/// The node ports in herd.lock, by the name of the generated directory and by "APP/PORT".
using LockedPorts = std::map<std::string, std::map<std::string, std::int64_t>>;

/// A target platform. Each backend defines one of these in its folder, and pipeline/registry.cpp lists them.
struct Backend {
  std::string_view name;
  std::string_view summary;
  /// The fields that the backend translates or rejects. See `report_ignored_fields`.
  std::span<const schema::FieldId> honours;
  /// Adds the backend's files to `tree`, and reports what the platform cannot represent.
  void (*emit)(const Input& input, artifact::Tree& tree, DiagnosticSink& sink);
  /// Reports what `emit` would report for the valid declarations of a model that has errors.
  void (*check)(const model::Model& model, const Engines& engines, DiagnosticSink& sink) = nullptr;
  /// Appends the resources that the generated files deploy, for `herdc plan`.
  void (*state)(const Input& input, const TreeDiff& compared, State& state) = nullptr;
  /// Returns whether the backend deploys `declaration`, and must therefore honour all of its fields.
  bool (*claims)(const model::Model& model, const model::Declaration& declaration) = nullptr;
  /// The kinds of all resources that `state` produces.
  std::span<const ResourceKind> resource_kinds = {};
  /// The checks of `herdc plan` that apply only to this platform.
  std::span<const PlanCheck> plan_checks = {};
  /// The prefix of a generated line that holds a checksum of its file. Plans omit such lines from diffs.
  std::string_view checksum_line = {};
  /// The rules that apply only to this platform. They run after the general rules.
  std::span<const checks::Rule> rules = {};
  /// Adds the declarations that the backend needs other backends to deploy. The model may have errors, and
  /// `provenance` is null unless it is recorded.
  void (*expand)(model::Model& model, const Engines& engines, ProvenanceGraph* provenance) = nullptr;
  /// Set if the backend runs apps or jobs on a scheduler. Its support table then replaces `honours` for them.
  const Engine* engine = nullptr;
  /// Whether it generates the provision.sh of the pools that it claims.
  bool provisions_agents = false;
  /// The kind of the block without which the backend does nothing, if it also honours fields of other blocks.
  std::optional<schema::BlockType> needs_block = {};
  /// Returns the node ports of the apps; see `assign_node_ports`.
  NodePorts (*assign_ports)(const model::Model& model, const std::string& tree, LockedPorts& locked,
                            DiagnosticSink& sink) = nullptr;
};

/// Implements `Backend::claims` for a backend that deploys every declaration of the given kinds.
template <schema::BlockType... kinds>
bool claims_all(const model::Model&, const model::Declaration& declaration) {
  return ((declaration.kind == kinds) || ...);
}

}  // namespace herdc::backend
