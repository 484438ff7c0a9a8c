#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/picture/picture.h"

namespace herdc::picture {
namespace {

using Kept = std::set<std::size_t>;

std::optional<std::size_t> find_node(const Picture& picture, const std::string& name) {
  for (std::size_t i = 0; i < picture.nodes.size(); ++i)
    if (picture.nodes[i].names.front() == name) return i;
  const auto element = fmt::format("[\"{}\"]", name);  // `shop` for `site["shop"]`, as it is called elsewhere
  for (std::size_t i = 0; i < picture.nodes.size(); ++i)
    if (picture.nodes[i].names.front().ends_with(element)) return i;
  return std::nullopt;
}

/// `site` and `site[…]` are all that a `for` made, `books` what that group owns.
std::vector<std::size_t> find_nodes(const Picture& picture, const std::string& name) {
  if (const auto node = find_node(picture, name)) return {*node};
  const auto beginning = name.substr(0, name.find("[…]"));
  std::vector<std::size_t> found;
  for (std::size_t i = 0; i < picture.nodes.size(); ++i)
    if (const auto& own = picture.nodes[i].names.front();
        own.starts_with(beginning + "[") || own.starts_with(beginning + "."))
      found.push_back(i);
  return found;
}

/// Everything that is reached from `start` by edges in one direction.
void follow(const Picture& picture, std::size_t start, std::size_t Edge::*from, std::size_t Edge::*to,
            Kept& kept) {
  std::multimap<std::size_t, std::size_t> next;
  for (const auto& edge : picture.edges) next.emplace(edge.*from, edge.*to);
  Kept seen{start};
  std::vector<std::size_t> open{start};
  while (!open.empty()) {
    const auto at = open.back();
    open.pop_back();
    for (auto [way, last] = next.equal_range(at); way != last; ++way)
      if (seen.insert(way->second).second) open.push_back(way->second);
  }
  kept.merge(seen);
}

void keep_nodes(Picture& picture, const Kept& kept) {
  std::map<std::size_t, std::size_t> place;
  std::vector<Node> nodes;
  for (const auto index : kept) {
    place[index] = nodes.size();
    nodes.push_back(std::move(picture.nodes[index]));
  }
  picture.nodes = std::move(nodes);
  std::erase_if(picture.edges, [&](const Edge& e) { return !kept.contains(e.from) || !kept.contains(e.to); });
  for (auto& edge : picture.edges) edge = {place.at(edge.from), place.at(edge.to), edge.kind, edge.partly};
}

bool has(const Picture& picture, schema::BlockType kind, const std::string& name) {
  return std::any_of(picture.nodes.begin(), picture.nodes.end(), [&](const Node& node) {
    return (node.kind == kind || kind == schema::BlockType::service) && node.names.front() == name;
  });
}

/// Of each machine the containers that are still shown, and no machine without one.
void keep_containers(Picture& picture) {
  const bool apps = std::any_of(picture.nodes.begin(), picture.nodes.end(),
                                [](const Node& node) { return node.kind == schema::BlockType::app; });
  for (auto& group : picture.groups) {
    for (auto& machine : group.machines)
      machine.left_out += std::erase_if(machine.containers, [&](const Container& container) {
        return !has(picture, schema::BlockType::service, container.service);
      });
    std::erase_if(group.machines, [](const Machine& machine) { return machine.containers.empty(); });
  }
  std::erase_if(picture.groups, [&](const Group& group) {
    const bool pool = group.kind == schema::BlockType::slaves;
    return group.machines.empty() && !(pool && (apps || has(picture, group.kind, group.name)));
  });
}

/// The machines of that name: all of a declaration, or a single one.
std::vector<Group> find_machines(const Picture& picture, const std::string& name) {
  for (auto group : picture.groups) {
    if (group.name == name) return {group};
    std::erase_if(group.machines, [&](const Machine& machine) { return machine.names.front() != name; });
    if (!group.machines.empty()) return {group};
  }
  return {};
}

/// Mesos chooses among the agents of a pool: of one of them there is no more to say than of all.
std::string pool_of(const Picture& picture, const std::string& name) {
  for (const auto& group : picture.groups)
    if (std::find(group.agents.begin(), group.agents.end(), name) != group.agents.end()) return group.name;
  return name;
}

/// Any app may run in a pool.
void keep_apps(const Picture& picture, Kept& kept) {
  for (std::size_t i = 0; i < picture.nodes.size(); ++i)
    if (picture.nodes[i].kind == schema::BlockType::app) kept.insert(i);
}

}  // namespace

bool keep_around(Picture& picture, const std::string& path) {
  if (path == picture.cluster) return true;
  const auto cluster = picture.cluster + ".";
  const auto name = pool_of(picture, path.starts_with(cluster) ? path.substr(cluster.size()) : path);
  Kept kept;
  if (const auto nodes = find_nodes(picture, name); !nodes.empty()) {
    for (const auto node : nodes) {
      picture.nodes[node].chosen = true;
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
  for (const auto& machine : groups.front().machines)
    for (const auto& container : machine.containers) kept.insert(*find_node(picture, container.service));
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

}  // namespace herdc::picture
