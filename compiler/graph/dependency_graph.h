#pragma once

#include <map>

#include "compiler/diagnostics/sink.h"
#include "compiler/model/model.h"

namespace herdc::graph {

/// The orders that generated scripts follow. Ties are broken by the emitted names: what the source calls a
/// declaration, and where it has it, does not show.
struct DependencyGraph {
  std::vector<model::DeclId> build_order;   ///< images, each after what it is built on
  std::vector<model::DeclId> start_order;   ///< services, each after those it starts after
  std::vector<model::DeclId> launch_order;  ///< apps, each after those it is deployed after
  std::vector<model::Edge> edges;           ///< all of them, as in the model
  /// What has a say in its place in one of the orders: what it waits for, and who waits for it, since that
  /// one has it come earlier.
  std::map<model::DeclId, std::vector<Span>> waits;

  const std::vector<Span>& places_of_waits(model::DeclId id) const {
    static const std::vector<Span> none;
    const auto found = waits.find(id);
    return found == waits.end() ? none : found->second;
  }
};

/// Phase 6, of the sound declarations. `builds` and `starts` must be free of cycles: one is reported whole,
/// with every step and its place.
DependencyGraph build(const model::Model& model, DiagnosticSink& sink);

/// `--print=graph`
std::string dump(const model::Model& model, const DependencyGraph& graph);

}  // namespace herdc::graph
