#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <set>
#include <tuple>

#include "compiler/picture/picture.h"
#include "compiler/picture/resources.h"

namespace herdc::picture {
namespace {

using schema::BlockType;

/// More machines of one declaration are folded.
constexpr std::size_t most_machines = 12;

/// More declarations of a kind are folded. Services are few, and what they need of each other is what one
/// looks for.
std::size_t most(BlockType kind) {
  return kind == BlockType::service || kind == BlockType::proxy ? 60 : 12;
}

/// From fine to coarse: what makes two declarations alike.
struct Likeness {
  bool same_collection;  ///< `site["shop"]` and `site["blog"]`
  bool same_neighbours;  ///< connected with the same boxes; else with boxes of the same kinds
};
constexpr std::array likenesses = {Likeness{true, true}, Likeness{true, false}, Likeness{false, true},
                                   Likeness{false, false}};

/// What stands in front of the key: "site" of `site["shop"]`; of another name nothing.
std::string collection(const std::string& name) {
  const auto bracket = name.find('[');
  return bracket == std::string::npos ? "" : name.substr(0, bracket);
}

struct Connection {
  bool needs;
  Need kind;
  std::size_t other;  ///< a node or a kind

  auto operator<=>(const Connection&) const = default;
};
using Signature = std::pair<std::string, std::set<Connection>>;

/// Nodes with the same signature become one. What they need of each other does not count.
std::vector<Signature> signatures(const Picture& picture, BlockType kind, Likeness likeness) {
  std::vector<Signature> all(picture.nodes.size());
  const auto connect = [&](std::size_t node, std::size_t other, bool needs, Need edge) {
    const auto& there = picture.nodes[other];
    if (there.kind != kind)
      all[node].second.insert(
          {needs, edge, likeness.same_neighbours ? other : static_cast<std::size_t>(there.kind)});
  };
  for (const auto& edge : picture.edges) {
    connect(edge.from, edge.to, true, edge.kind);
    connect(edge.to, edge.from, false, edge.kind);
  }
  if (likeness.same_collection)
    for (std::size_t i = 0; i < all.size(); ++i) all[i].first = collection(picture.nodes[i].names.front());
  return all;
}

/// For each node the first one that is like it.
std::vector<std::size_t> alike(const Picture& picture, BlockType kind, Likeness likeness) {
  const auto all = signatures(picture, kind, likeness);
  std::map<std::tuple<bool, bool, Signature>, std::size_t> first;
  std::vector<std::size_t> result;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto& node = picture.nodes[i];
    result.push_back(node.kind == kind
                         ? first.emplace(std::tuple{node.chosen, node.elsewhere, all[i]}, i).first->second
                         : i);
  }
  return result;
}

std::size_t count(const Picture& picture, BlockType kind) {
  return static_cast<std::size_t>(std::count_if(picture.nodes.begin(), picture.nodes.end(),
                                                [&](const Node& node) { return node.kind == kind; }));
}

void merge_node(Node& into, Node& node) {
  into.names.insert(into.names.end(), node.names.begin(), node.names.end());
  into.copies += node.copies;
  into.asked = into.asked + node.asked;
}

/// Edges between the joined nodes: `place` says which one a node is in now.
std::vector<Edge> joined(const std::vector<Edge>& edges, const std::vector<std::size_t>& place) {
  std::map<std::size_t, std::size_t> members;
  for (const auto node : place) ++members[node];
  std::map<Edge, std::set<std::size_t>> needing;  // who has such an edge
  std::set<Edge> partly;
  for (const auto& edge : edges) {
    const Edge now{place[edge.from], place[edge.to], edge.kind};
    if (now.from == now.to) continue;
    needing[now].insert(edge.from);
    if (edge.partly) partly.insert(now);
  }
  std::vector<Edge> result;
  for (const auto& [edge, nodes] : needing)
    result.push_back(
        {edge.from, edge.to, edge.kind, partly.contains(edge) || nodes.size() < members[edge.from]});
  return result;
}

Picture joined(Picture picture, const std::vector<std::size_t>& first) {
  std::vector<std::size_t> place(first.size());
  std::vector<Node> nodes;
  for (std::size_t i = 0; i < first.size(); ++i) {
    place[i] = first[i] == i ? nodes.size() : place[first[i]];
    if (first[i] == i)
      nodes.push_back(std::move(picture.nodes[i]));
    else
      merge_node(nodes[place[i]], picture.nodes[i]);
  }
  picture.nodes = std::move(nodes);
  picture.edges = joined(picture.edges, place);
  return picture;
}

void fold_kind(Picture& picture, BlockType kind) {
  if (count(picture, kind) <= most(kind)) return;
  Picture folded;
  for (const auto likeness : likenesses) {
    folded = joined(picture, alike(picture, kind, likeness));
    if (count(folded, kind) <= most(kind)) break;
  }
  picture = std::move(folded);
}

void fold_machines(Group& group) {
  if (group.machines.size() <= most_machines) return;
  std::vector<Machine> folded;
  std::map<std::pair<std::vector<Container>, Resources>, std::size_t> place;
  for (auto& machine : group.machines) {
    const auto [same, is_new] = place.emplace(std::pair{machine.containers, machine.asked}, folded.size());
    if (is_new)
      folded.push_back(std::move(machine));
    else
      folded[same->second].names.push_back(std::move(machine.names.front()));
  }
  group.machines = std::move(folded);
}

}  // namespace

void fold(Picture& picture) {
  // What only one app or service uses comes first, so that it does not keep them apart.
  for (const auto kind :
       {BlockType::route, BlockType::secret, BlockType::volume, BlockType::base, BlockType::image,
        BlockType::slaves, BlockType::app, BlockType::service, BlockType::proxy})
    fold_kind(picture, kind);
  for (auto& group : picture.groups) fold_machines(group);
}

}  // namespace herdc::picture
