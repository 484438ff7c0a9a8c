#pragma once

#include <span>
#include <string>
#include <string_view>

#include "compiler/artifact/tree.h"
#include "compiler/backend/state.h"
#include "compiler/diagnostics/sink.h"
#include "compiler/domain/rule.h"
#include "compiler/graph/dependency_graph.h"
#include "compiler/image/contexts.h"
#include "compiler/model/model.h"

namespace herdc::backend {

/// What a backend may look at; all of it is constant.
struct Input {
  const model::Model& model;
  const graph::DependencyGraph& graph;
  const image::Contexts& images;
  const SourceMap& sources;
  std::string tree = {};  ///< its name, which has that of the environment in it
  std::size_t max_size = std::numeric_limits<std::size_t>::max();  ///< of all generated files, in bytes
};

/// One target. `emit` adds artifacts to the tree and reports what it cannot represent. Each backend says
/// which fields it honours: a set field that is in nobody's `honours`, nor marked `compiled` in the schema,
/// is reported, never dropped.
struct Backend {
  std::string_view name;
  std::string_view summary;
  std::span<const schema::FieldId> honours;
  void (*emit)(const Input& input, artifact::Tree& tree, DiagnosticSink& sink);
  /// What `emit` would report of declarations that are sound with all that they use, while others are not.
  void (*check)(const model::Model& model, DiagnosticSink& sink) = nullptr;
  /// What its scripts bring about on machines, for `herdc plan`. Null when nothing of it runs by itself.
  void (*state)(const Input& input, const Compared& compared, State& state) = nullptr;
  /// The rules that apply only to this backend's platform. They run after the general rules.
  std::span<const domain::Rule> rules = {};
};

/// All backends, in the order in which they emit. One line each in registry.cpp.
std::span<const Backend> all();

/// Phase 7: every backend's artifacts. (Their paths are checked where trees are written.)
artifact::Tree emit(const Input& input, DiagnosticSink& sink);

/// What all backends bring about.
State state(const Input& input, const Compared& compared);

/// In place of `emit` where there were errors: what every backend has to say of the sound declarations.
void check(const model::Model& model, DiagnosticSink& sink);

}  // namespace herdc::backend
