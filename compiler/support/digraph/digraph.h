#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

/// Directed graphs. All searches are those of Boost.Graph, whose headers only digraph.cpp compiles. Wherever
/// several results are valid, the lower vertex comes first, so none depends on the order of the arcs.
namespace herdc {

/// A directed graph whose vertices are the numbers below some count.
class IndexGraph {
 public:
  using Vertex = std::size_t;

  explicit IndexGraph(std::size_t count);
  IndexGraph(IndexGraph&&) noexcept;
  IndexGraph& operator=(IndexGraph&&) noexcept;
  ~IndexGraph();

  std::size_t size() const;
  /// Adds an arc, unless it exists.
  void add_arc(Vertex from, Vertex to);
  bool has_arc(Vertex from, Vertex to) const;
  /// Returns the ends of the arcs that leave `vertex`, in ascending order.
  std::vector<Vertex> successors(Vertex vertex) const;

  /// Returns `starts` and all vertices to which a path leads from them, the nearest first. The time depends
  /// only on the size of the result.
  std::vector<Vertex> reachable_from(const std::vector<Vertex>& starts) const;
  /// Returns the vertices of a shortest path, including both ends, or nothing if there is no path.
  std::vector<Vertex> shortest_path(Vertex from, Vertex to) const;
  /// Returns the number of each vertex's strongly connected component.
  std::vector<std::size_t> strong_components() const;
  /// Returns all vertices in the post-order of a depth-first search. Without a cycle, each vertex follows its
  /// successors.
  std::vector<Vertex> post_order() const;

 private:
  struct Storage;
  std::unique_ptr<Storage> storage_;
};

/// An immutable directed graph of ordered values. A value without arcs needs no mention.
template <class Node>
class Digraph {
 public:
  using Arcs = std::vector<std::pair<Node, Node>>;

  Digraph() : graph_(0) {}
  explicit Digraph(const Arcs& arcs) : nodes_(ends_of(arcs)), graph_(nodes_.size()) {
    for (const auto& [from, to] : arcs) graph_.add_arc(*vertex_of(from), *vertex_of(to));
  }

  /// Returns the nodes that have an arc, in ascending order.
  const std::vector<Node>& nodes() const { return nodes_; }

  /// Returns `starts` and all nodes to which a path leads from them.
  std::set<Node> reachable_from(std::set<Node> starts) const {
    std::vector<IndexGraph::Vertex> vertices;
    for (const auto& start : starts) {
      if (const auto vertex = vertex_of(start)) vertices.push_back(*vertex);
    }
    for (const auto vertex : graph_.reachable_from(vertices)) starts.insert(nodes_[vertex]);
    return starts;
  }

  /// Returns the nodes of a shortest path, including both ends, or nothing if there is no path.
  std::vector<Node> shortest_path(const Node& from, const Node& to) const {
    if (from == to) return {from};
    const auto first = vertex_of(from), last = vertex_of(to);
    if (!first || !last) return {};
    std::vector<Node> path;
    for (const auto vertex : graph_.shortest_path(*first, *last)) path.push_back(nodes_[vertex]);
    return path;
  }

 private:
  static std::vector<Node> ends_of(const Arcs& arcs) {
    std::set<Node> ends;
    for (const auto& [from, to] : arcs) ends.insert({from, to});
    return {ends.begin(), ends.end()};
  }

  std::optional<IndexGraph::Vertex> vertex_of(const Node& node) const {
    const auto found = std::lower_bound(nodes_.begin(), nodes_.end(), node);
    if (found == nodes_.end() || *found != node) return std::nullopt;
    return static_cast<IndexGraph::Vertex>(found - nodes_.begin());
  }

  std::vector<Node> nodes_;  ///< by vertex
  IndexGraph graph_;
};

}  // namespace herdc
