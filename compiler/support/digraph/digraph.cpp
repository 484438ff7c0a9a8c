#include "compiler/support/digraph/digraph.h"

#include <boost/graph/adjacency_list.hpp>
#include <boost/graph/breadth_first_search.hpp>
#include <boost/graph/depth_first_search.hpp>
#include <boost/graph/strong_components.hpp>
#include <iterator>
#include <map>
#include <unordered_map>

namespace herdc {
namespace {

using AdjacencyList = boost::adjacency_list<boost::setS, boost::vecS, boost::directedS>;

/// The colors are kept in a hash table, because a vector would cost each search the size of the whole graph.
template <class Events>
void search_breadth_first(const AdjacencyList& graph, const std::vector<IndexGraph::Vertex>& starts,
                          Events events) {
  std::unordered_map<IndexGraph::Vertex, boost::default_color_type> colors;
  boost::queue<IndexGraph::Vertex> queue;
  boost::breadth_first_visit(graph, starts.begin(), starts.end(), queue, boost::make_bfs_visitor(events),
                             boost::make_assoc_property_map(colors));
}

}  // namespace

struct IndexGraph::Storage {
  AdjacencyList graph;
};

IndexGraph::IndexGraph(std::size_t count) : storage_(new Storage{AdjacencyList(count)}) {}
IndexGraph::IndexGraph(IndexGraph&&) noexcept = default;
IndexGraph& IndexGraph::operator=(IndexGraph&&) noexcept = default;
IndexGraph::~IndexGraph() = default;

std::size_t IndexGraph::size() const {
  return boost::num_vertices(storage_->graph);
}

void IndexGraph::add_arc(Vertex from, Vertex to) {
  boost::add_edge(from, to, storage_->graph);
}

bool IndexGraph::has_arc(Vertex from, Vertex to) const {
  return boost::edge(from, to, storage_->graph).second;
}

std::vector<IndexGraph::Vertex> IndexGraph::successors(Vertex vertex) const {
  const auto [first, last] = boost::adjacent_vertices(vertex, storage_->graph);
  return {first, last};
}

std::vector<IndexGraph::Vertex> IndexGraph::reachable_from(const std::vector<Vertex>& starts) const {
  std::vector<Vertex> reached;
  search_breadth_first(storage_->graph, starts,
                       boost::write_property(boost::identity_property_map(), std::back_inserter(reached),
                                             boost::on_discover_vertex()));
  return reached;
}

std::vector<IndexGraph::Vertex> IndexGraph::shortest_path(Vertex from, Vertex to) const {
  std::map<Vertex, Vertex> predecessors;
  search_breadth_first(
      storage_->graph, {from},
      boost::record_predecessors(boost::make_assoc_property_map(predecessors), boost::on_tree_edge()));
  if (to != from && !predecessors.contains(to)) return {};
  std::vector path{to};
  while (path.back() != from) path.push_back(predecessors.at(path.back()));
  std::ranges::reverse(path);
  return path;
}

std::vector<std::size_t> IndexGraph::strong_components() const {
  std::vector<std::size_t> components(size());
  if (!components.empty()) boost::strong_components(storage_->graph, components.data());
  return components;
}

std::vector<IndexGraph::Vertex> IndexGraph::post_order() const {
  std::vector<Vertex> order;
  const auto record = boost::write_property(boost::identity_property_map(), std::back_inserter(order),
                                            boost::on_finish_vertex());
  std::vector<boost::default_color_type> colors(size());
  if (!colors.empty()) {
    boost::depth_first_search(storage_->graph, boost::make_dfs_visitor(record), colors.data());
  }
  return order;
}

}  // namespace herdc
