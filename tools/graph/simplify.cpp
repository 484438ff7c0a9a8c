#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <set>
#include <tuple>

#include "tools/graph/picture.h"

namespace herdc::diagram {
namespace {

using Kept = std::set<std::size_t>;

std::optional<std::size_t> find_node(const Picture& picture, const std::string& name) {
  for (std::size_t i = 0; i < picture.nodes.size(); ++i) {
    if (picture.nodes[i].names.front() == name) return i;
  }
  const auto element = fmt::format("[\"{}\"]", name);  // `shop` also selects `site["shop"]`.
  for (std::size_t i = 0; i < picture.nodes.size(); ++i) {
    if (picture.nodes[i].names.front().ends_with(element)) return i;
  }
  return std::nullopt;
}

/// Finds nodes by name. `site` or `site[…]` selects all instances of a `for`, and a group selects its
/// members.
std::vector<std::size_t> find_nodes(const Picture& picture, const std::string& name) {
  if (const auto node = find_node(picture, name)) return {*node};
  const auto prefix = name.substr(0, name.find("[…]"));
  std::vector<std::size_t> found;
  for (std::size_t i = 0; i < picture.nodes.size(); ++i) {
    if (const auto& own = picture.nodes[i].names.front();
        own.starts_with(prefix + "[") || own.starts_with(prefix + ".")) {
      found.push_back(i);
    }
  }
  return found;
}

/// Adds all nodes that are reachable from `start` along edges in one direction.
void follow(const Picture& picture, std::size_t start, std::size_t Edge::* from, std::size_t Edge::* to,
            Kept& kept) {
  Digraph<std::size_t>::Arcs arcs;
  for (const auto& edge : picture.edges) arcs.emplace_back(edge.*from, edge.*to);
  kept.merge(Digraph<std::size_t>(arcs).reachable_from({start}));
}

void keep_nodes(Picture& picture, const Kept& kept) {
  std::map<std::size_t, std::size_t> new_index;
  std::vector<Node> nodes;
  for (const auto index : kept) {
    new_index[index] = nodes.size();
    nodes.push_back(std::move(picture.nodes[index]));
  }
  picture.nodes = std::move(nodes);
  std::erase_if(picture.edges, [&](const Edge& e) { return !kept.contains(e.from) || !kept.contains(e.to); });
  for (auto& edge : picture.edges) {
    edge = {new_index.at(edge.from), new_index.at(edge.to), edge.kind, edge.partial};
  }
}

bool has(const Picture& picture, schema::BlockType kind, const std::string& name) {
  return std::any_of(picture.nodes.begin(), picture.nodes.end(), [&](const Node& node) {
    return (node.kind == kind || kind == schema::BlockType::service) && node.names.front() == name;
  });
}

/// Removes the containers of hidden services, and then all machines without containers.
void keep_containers(Picture& picture) {
  const bool apps = std::any_of(picture.nodes.begin(), picture.nodes.end(),
                                [](const Node& node) { return node.kind == schema::BlockType::app; });
  for (auto& group : picture.groups) {
    for (auto& machine : group.machines) {
      machine.hidden += std::erase_if(machine.containers, [&](const Container& container) {
        return !has(picture, schema::BlockType::service, container.service);
      });
    }
    std::erase_if(group.machines, [](const Machine& machine) { return machine.containers.empty(); });
  }
  std::erase_if(picture.groups, [&](const Group& group) {
    const bool pool = group.kind == schema::BlockType::slaves;
    return group.machines.empty() && !(pool && (apps || has(picture, group.kind, group.name)));
  });
}

/// Returns the group called `name`, or the group of the host `name` reduced to that host.
std::vector<Group> find_machines(const Picture& picture, const std::string& name) {
  for (auto group : picture.groups) {
    if (group.name == name) return {group};
    std::erase_if(group.machines, [&](const Machine& machine) { return machine.names.front() != name; });
    if (!group.machines.empty()) return {group};
  }
  return {};
}

/// Maps an agent to its pool, because tasks are not tied to one agent. Returns other names unchanged.
std::string pool_of(const Picture& picture, const std::string& name) {
  for (const auto& group : picture.groups) {
    if (std::find(group.agents.begin(), group.agents.end(), name) != group.agents.end()) return group.name;
  }
  return name;
}

/// Adds all apps, because any app may run in any pool.
void keep_apps(const Picture& picture, Kept& kept) {
  for (std::size_t i = 0; i < picture.nodes.size(); ++i) {
    if (picture.nodes[i].kind == schema::BlockType::app) kept.insert(i);
  }
}

}  // namespace

bool keep_around(Picture& picture, const std::string& path) {
  if (path == picture.cluster) return true;
  const auto cluster = picture.cluster + ".";
  const auto name = pool_of(picture, path.starts_with(cluster) ? path.substr(cluster.size()) : path);
  Kept kept;
  if (const auto nodes = find_nodes(picture, name); !nodes.empty()) {
    for (const auto node : nodes) {
      picture.nodes[node].selected = true;
      follow(picture, node, &Edge::from, &Edge::to, kept);
      follow(picture, node, &Edge::to, &Edge::from, kept);
      if (picture.nodes[node].kind == schema::BlockType::slaves) keep_apps(picture, kept);
    }
    keep_nodes(picture, kept);
    keep_containers(picture);
    return true;
  }
  auto groups = find_machines(picture, name);
  if (groups.empty()) return false;
  for (const auto& machine : groups.front().machines) {
    for (const auto& container : machine.containers) {
      // A block that runs several containers, such as `pxe`, has one node, which is named like the first.
      if (const auto node = find_node(picture, container.service)) kept.insert(*node);
    }
  }
  picture.groups = std::move(groups);
  keep_nodes(picture, kept);
  return true;
}

std::vector<std::string> names(const Picture& picture) {
  std::vector<std::string> all;
  for (const auto& node : picture.nodes) all.push_back(node.names.front());
  for (const auto& group : picture.groups) {
    if (!find_node(picture, group.name)) all.push_back(group.name);
    for (const auto& machine : group.machines) all.push_back(machine.names.front());
    all.insert(all.end(), group.agents.begin(), group.agents.end());
  }
  return all;
}

namespace {

using schema::BlockType;

/// Groups with more machines than this are folded.
constexpr std::size_t max_machines = 12;

/// Returns the number of nodes above which a kind is folded. The limit is higher for services and proxies,
/// whose dependencies are the main content of the picture.
std::size_t max_nodes(BlockType kind) {
  return kind == BlockType::service || kind == BlockType::image || schema::has_runner(kind) ? 60 : 12;
}

/// A criterion for merging two declarations. `criteria` lists them from strict to loose.
struct Criterion {
  bool same_collection;  ///< `site["shop"]` and `site["blog"]`
  bool same_neighbors;   ///< If false, only the kinds of the neighbors must match.
};
constexpr std::array criteria = {Criterion{true, true}, Criterion{true, false}, Criterion{false, true},
                                 Criterion{false, false}};

/// Returns "site" for `site["shop"]`, and "" for a name without a key.
std::string collection(const std::string& name) {
  const auto bracket = name.find('[');
  return bracket == std::string::npos ? "" : name.substr(0, bracket);
}

struct Connection {
  bool outgoing;
  Dependency kind;
  std::size_t other;  ///< a node or a kind

  auto operator<=>(const Connection&) const = default;
};
using Signature = std::pair<std::string, std::set<Connection>>;

/// Computes the signatures by which nodes are merged. Edges between nodes of `kind` are ignored.
std::vector<Signature> signatures(const Picture& picture, BlockType kind, Criterion criterion) {
  std::vector<Signature> all(picture.nodes.size());
  const auto connect = [&](std::size_t node, std::size_t other, bool outgoing, Dependency edge) {
    const auto& neighbor = picture.nodes[other];
    if (neighbor.kind != kind) {
      all[node].second.insert(
          {outgoing, edge, criterion.same_neighbors ? other : static_cast<std::size_t>(neighbor.kind)});
    }
  };
  for (const auto& edge : picture.edges) {
    connect(edge.from, edge.to, true, edge.kind);
    connect(edge.to, edge.from, false, edge.kind);
  }
  if (criterion.same_collection) {
    for (std::size_t i = 0; i < all.size(); ++i) all[i].first = collection(picture.nodes[i].names.front());
  }
  return all;
}

/// Maps each node to the first node with the same signature.
std::vector<std::size_t> representatives(const Picture& picture, BlockType kind, Criterion criterion) {
  const auto all = signatures(picture, kind, criterion);
  std::map<std::tuple<bool, bool, Signature>, std::size_t> first;
  std::vector<std::size_t> result;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto& node = picture.nodes[i];
    result.push_back(node.kind == kind
                         ? first.emplace(std::tuple{node.selected, node.external, all[i]}, i).first->second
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
  into.instances += node.instances;
  into.requested = into.requested + node.requested;
}

/// Returns the edges between merged nodes. `new_index` maps each old node to its merged node.
std::vector<Edge> merged(const std::vector<Edge>& edges, const std::vector<std::size_t>& new_index) {
  std::map<std::size_t, std::size_t> members;
  for (const auto node : new_index) ++members[node];
  std::map<Edge, std::set<std::size_t>> sources;  // the old nodes that have each edge
  std::set<Edge> partial;
  for (const auto& edge : edges) {
    const Edge now{new_index[edge.from], new_index[edge.to], edge.kind};
    if (now.from == now.to) continue;
    sources[now].insert(edge.from);
    if (edge.partial) partial.insert(now);
  }
  std::vector<Edge> result;
  for (const auto& [edge, nodes] : sources) {
    result.push_back(
        {edge.from, edge.to, edge.kind, partial.contains(edge) || nodes.size() < members[edge.from]});
  }
  return result;
}

Picture merged(Picture picture, const std::vector<std::size_t>& first) {
  std::vector<std::size_t> new_index(first.size());
  std::vector<Node> nodes;
  for (std::size_t i = 0; i < first.size(); ++i) {
    new_index[i] = first[i] == i ? nodes.size() : new_index[first[i]];
    if (first[i] == i) {
      nodes.push_back(std::move(picture.nodes[i]));
    } else {
      merge_node(nodes[new_index[i]], picture.nodes[i]);
    }
  }
  picture.nodes = std::move(nodes);
  picture.edges = merged(picture.edges, new_index);
  return picture;
}

void fold_kind(Picture& picture, BlockType kind) {
  if (count(picture, kind) <= max_nodes(kind)) return;
  Picture folded;
  for (const auto criterion : criteria) {
    folded = merged(picture, representatives(picture, kind, criterion));
    if (count(folded, kind) <= max_nodes(kind)) break;
  }
  picture = std::move(folded);
}

void fold_machines(Group& group) {
  if (group.machines.size() <= max_machines) return;
  std::vector<Machine> folded;
  std::map<std::pair<std::vector<Container>, Resources>, std::size_t> new_index;
  for (auto& machine : group.machines) {
    const auto [same, is_new] =
        new_index.emplace(std::pair{machine.containers, machine.requested}, folded.size());
    if (is_new) {
      folded.push_back(std::move(machine));
    } else {
      folded[same->second].names.push_back(std::move(machine.names.front()));
    }
  }
  group.machines = std::move(folded);
}

/// Removes "reads values of" where another edge already connects the same two nodes.
void drop_parallel_reads(Picture& picture) {
  std::set<std::pair<std::size_t, std::size_t>> connected;
  for (const auto& edge : picture.edges) {
    if (edge.kind != Dependency::reads) connected.emplace(edge.from, edge.to);
  }
  std::erase_if(picture.edges, [&](const Edge& edge) {
    return edge.kind == Dependency::reads && connected.contains({edge.from, edge.to});
  });
}

}  // namespace

void fold(Picture& picture) {
  drop_parallel_reads(picture);
  // Fold leaf kinds first, so that a dependency of only one app or service does not prevent merging those.
  for (const auto kind : {BlockType::route, BlockType::secret, BlockType::volume, BlockType::base,
                          BlockType::image, BlockType::slaves, BlockType::app, BlockType::job,
                          BlockType::group, BlockType::service, BlockType::proxy}) {
    fold_kind(picture, kind);
  }
  for (auto& group : picture.groups) fold_machines(group);
}

}  // namespace herdc::diagram
