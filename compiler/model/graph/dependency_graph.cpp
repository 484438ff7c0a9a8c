#include "compiler/model/graph/dependency_graph.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "compiler/model/start_order.h"
#include "compiler/model/tables.h"
#include "compiler/support/base/text.h"

namespace herdc::graph {
namespace {

using model::DeclId;
using model::Edge;
using model::EdgeKind;
using model::Model;

/// The edges of one kind between a set of declarations. An arc leads from a declaration to its dependency.
/// Vertices and arcs are sorted by emitted name, which makes the topological order deterministic.
struct Subgraph {
  std::vector<DeclId> vertices;
  std::map<DeclId, std::size_t> index;
  std::map<std::pair<std::size_t, std::size_t>, const Edge*> arcs;
  IndexGraph graph;

  Subgraph(std::vector<DeclId> sorted, const std::vector<Edge>& edges, EdgeKind kind)
      : vertices(std::move(sorted)), graph(vertices.size()) {
    for (std::size_t i = 0; i < vertices.size(); ++i) index.emplace_hint(index.end(), vertices[i], i);
    for (const auto& edge : edges) {
      if (edge.kind == kind) add(edge.from, edge.to, edge);
    }
  }

  void add(DeclId dependent, DeclId dependency, const Edge& cause) {
    const auto from = index.find(dependent), to = index.find(dependency);
    if (from == index.end() || to == index.end()) return;
    arcs.emplace(std::pair{from->second, to->second}, &cause);
    graph.add_arc(from->second, to->second);
  }
};

/// Returns the shortest cycle through `start`, which must be on one.
std::vector<const Edge*> shortest_cycle(const Subgraph& subgraph, std::size_t start) {
  const auto& graph = subgraph.graph;
  const auto reached = graph.reachable_from({start});
  const auto last = *std::ranges::find_if(reached, [&](auto vertex) { return graph.has_arc(vertex, start); });
  auto path = graph.shortest_path(start, last);
  path.push_back(start);
  std::vector<const Edge*> cycle;
  for (std::size_t i = 1; i < path.size(); ++i) cycle.push_back(subgraph.arcs.at({path[i - 1], path[i]}));
  // Start at an `after` edge if there is one, because it is easier to remove than the use of a value.
  const auto explicit_edge =
      std::find_if(cycle.begin(), cycle.end(), [](const auto* edge) { return edge->named_in_after; });
  if (explicit_edge != cycle.end()) std::rotate(cycle.begin(), explicit_edge, cycle.end());
  return cycle;
}

std::string_view cycle_hint(const Model& model, const std::vector<const model::Edge*>& cycle) {
  if (cycle.size() == 1) return "remove this dependency: a declaration cannot depend on itself";
  const auto named =
      std::count_if(cycle.begin(), cycle.end(), [](const auto* e) { return e->named_in_after; });
  if (std::ranges::any_of(cycle, [&](const auto* e) {
        return e->named_in_after &&
               (model.jobs.contains(e->to) || model[e->to].kind == schema::BlockType::job);
      })) {
    return named == static_cast<std::ptrdiff_t>(cycle.size())
               ? "remove one of these entries from `before` or `after`"
               : "remove an entry from `before` or `after`, or read the other value with `unordered(x)`";
  }
  if (named == static_cast<std::ptrdiff_t>(cycle.size())) return "remove one of these entries from `after`";
  if (named > 0) {
    return "remove the entry from `after`, or read the other service's value with `unordered(x)`";
  }
  return "use `unordered(x)` to read a value without waiting for the other service to start";
}

void report_cycle(const Model& model, const std::vector<const Edge*>& cycle, DiagnosticSink& sink) {
  std::vector<std::string> names;
  for (const auto* edge : cycle) names.push_back(fmt::format("`{}`", model[edge->from].path));
  if (names.size() == 1) names.emplace_back("itself");
  auto& diagnostic = sink.report(catalog::dependency_cycle, cycle.front()->span, enumerate(names));
  for (const auto* edge : cycle) {
    diagnostic.with_note(
        edge->span,
        fmt::format("`{}` depends on `{}` here{}", model[edge->from].path, model[edge->to].path,
                    edge->through.valid() ? fmt::format(", through `{}`", model[edge->through].path) : ""));
  }
  if (cycle.front()->kind == EdgeKind::starts) diagnostic.with_hint(std::string(cycle_hint(model, cycle)));
  if (cycle.front()->named_in_after) diagnostic.with_fix(diagnostics::removal_fix(cycle.front()->span));
}

/// Reports one cycle per strongly connected component. Returns whether there was any.
bool report_cycles(const Model& model, const Subgraph& subgraph, DiagnosticSink& sink) {
  const auto component = subgraph.graph.strong_components();
  std::map<std::size_t, std::vector<std::size_t>> groups;
  for (std::size_t i = 0; i < component.size(); ++i) groups[component[i]].push_back(i);
  bool found = false;
  for (const auto& [id, members] : groups) {
    const auto start = members.front();  // the first by name
    if (members.size() == 1 && !subgraph.arcs.contains({start, start})) continue;
    report_cycle(model, shortest_cycle(subgraph, start), sink);
    found = true;
  }
  return found;
}

/// Returns a declaration with its direct and indirect dependencies.
std::set<DeclId> with_dependencies(const Subgraph& subgraph, DeclId id) {
  std::set<DeclId> found;
  for (const auto vertex : subgraph.graph.reachable_from({subgraph.index.at(id)})) {
    found.insert(subgraph.vertices[vertex]);
  }
  return found;
}

/// If A has B in `after_start` and C waits until B is healthy, starts A before C, unless that creates a
/// cycle. B may become healthy only once A has joined it.
void start_joiners_first(const Model& model, Subgraph& subgraph) {
  for (const auto joiner : subgraph.vertices) {
    const auto joined = model::as<model::ServiceView>(model[joiner]).after_start().to_vector();
    if (joined.empty()) continue;
    const auto earlier = with_dependencies(subgraph, joiner);
    std::set<const Edge*> waits;  // in the order of the model
    for (const auto id : joined) {
      std::ranges::copy(model::edges_to(model, id), std::inserter(waits, waits.end()));
    }
    for (const auto* edge : waits) {
      if (edge->kind == EdgeKind::starts && subgraph.index.contains(edge->from) &&
          !earlier.contains(edge->from) &&
          model::awaits_health(model::ServiceView(model[edge->from]), edge->to)) {
        subgraph.add(edge->from, joiner, *edge);
      }
    }
  }
}

/// Returns `vertices` sorted by depth. Records their direct dependencies in `direct`, unless that is null.
std::vector<DeclId> order(const Model& model, std::vector<DeclId> vertices, EdgeKind kind,
                          std::map<DeclId, std::vector<DeclId>>* direct, DiagnosticSink& sink) {
  Subgraph subgraph(vertices, model.edges, kind);
  if (!subgraph.arcs.empty() && report_cycles(model, subgraph, sink)) return {};
  start_joiners_first(model, subgraph);
  if (direct != nullptr) {
    for (const auto& [arc, edge] : subgraph.arcs) (*direct)[edge->from].push_back(vertices[arc.second]);
  }
  std::map<DeclId, std::size_t> depths;
  for (const auto vertex : subgraph.graph.post_order()) {  // dependencies come first
    auto& depth = depths[vertices[vertex]];
    for (const auto dependency : subgraph.graph.successors(vertex)) {
      depth = std::max(depth, depths.at(vertices[dependency]) + 1);
    }
  }
  std::ranges::stable_sort(vertices, {}, [&](DeclId id) { return depths.at(id); });
  return vertices;
}

/// Skips invalid declarations, because their edges are unreliable.
std::vector<DeclId> valid_declarations(const Model& model, schema::BlockType kind) {
  auto ids = model.of_kind(kind);
  std::erase_if(ids, [&](DeclId id) { return !model[id].valid; });
  return ids;
}

}  // namespace

DependencyGraph build(const Model& model, DiagnosticSink& sink) {
  DependencyGraph graph;
  const auto order_of = [&](schema::BlockType type, EdgeKind kind) {
    return order(model, valid_declarations(model, type), kind,
                 type == schema::BlockType::service ? &graph.starts_after : nullptr, sink);
  };
  graph.build_order = order_of(schema::BlockType::image, EdgeKind::builds);
  graph.start_order = order_of(schema::BlockType::service, EdgeKind::starts);
  graph.launch_order = order_of(schema::BlockType::app, EdgeKind::starts);
  // A cycle among the jobs of Chronos would crash each of its leaders.
  order_of(schema::BlockType::job, EdgeKind::starts);
  return graph;
}

std::string dump(const Model& model, const DependencyGraph& graph) {
  std::string text;
  for (const auto id : graph.build_order) text += fmt::format("build {}\n", model[id].path);
  for (const auto id : graph.start_order) text += fmt::format("start {}\n", model[id].path);
  for (const auto id : graph.launch_order) text += fmt::format("launch {}\n", model[id].path);
  for (const auto& edge : model.edges) {
    text += fmt::format("{} {} {}\n", model[edge.from].path, model::to_text(edge.kind), model[edge.to].path);
  }
  return text;
}

}  // namespace herdc::graph
