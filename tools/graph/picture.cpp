#include "tools/graph/picture.h"

#include <algorithm>
#include <array>
#include <limits>
#include <map>
#include <set>

#include "compiler/model/schedulers.h"
#include "compiler/model/topology/engines/marathons.h"
#include "compiler/model/topology/routes.h"
#include "compiler/model/topology/servers.h"
#include "compiler/model/views.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::diagram {
namespace {

using model::DeclId;
using model::HostId;
using model::Model;
using schema::BlockType;

constexpr auto max_amount = std::numeric_limits<std::int64_t>::max();
constexpr std::array running_kinds = {BlockType::proxy, BlockType::service, BlockType::app,
                                      BlockType::job,   BlockType::slaves,  BlockType::dns,
                                      BlockType::dhcp,  BlockType::pxe,     BlockType::kubernetes};
constexpr std::array static_kinds = {BlockType::image, BlockType::base, BlockType::volume, BlockType::secret};

template <std::size_t N>
bool among(const std::array<BlockType, N>& kinds, BlockType kind) {
  return std::find(kinds.begin(), kinds.end(), kind) != kinds.end();
}

/// Returns the path without the cluster prefix: `east.zookeeper` is `zookeeper` in the picture of `east`.
std::string name(const Model& model, DeclId id) {
  const auto& path = model[id].path;
  const auto cluster = model.cluster.valid() ? model[model.cluster].path + "." : "";
  return path.starts_with(cluster) ? path.substr(cluster.size()) : path;
}

/// Returns the proxy whose virtual IP address the service `id` holds, if there is one.
std::optional<DeclId> proxy_of_address_holder(const Model& model, DeclId id) {
  for (const auto proxy : model.of_kind(BlockType::proxy)) {
    if (model::ProxyView(model[proxy]).vip() && model[id].path == model[proxy].path + "-address") {
      return proxy;
    }
  }
  return std::nullopt;
}

/// Returns the block of the project that a service on hosts comes from: `web` for its second replica, `edge`
/// for `edge-address`, and the group `alerts` for `alerts.notifier`.
DeclId origin_of_service(const Model& model, DeclId id) {
  if (model.replicas.contains(id)) id = model.replicas.at(id);
  id = proxy_of_address_holder(model, id).value_or(id);
  while (model[id].library && model[id].owner.valid() && model[model[id].owner].kind == BlockType::group) {
    id = model[id].owner;
  }
  return id;
}

/// A picture under construction.
struct PictureBuilder {
  const Model& model;
  bool everything;
  Picture picture;
  std::map<DeclId, std::size_t> nodes;

  /// Returns the declaration whose node represents `id`.
  DeclId shown(DeclId id) const {
    if (model.runners.contains(id)) return model.runners.at(id);
    return everything || model[id].kind != BlockType::service ? id : origin_of_service(model, id);
  }

  bool is_shown(DeclId id) const {
    const auto kind = model[id].kind;
    if (everything) return among(running_kinds, kind) || among(static_kinds, kind);
    // Merging a job such as `db.guard` into its owner would show start orders that the owner does not have.
    if (kind == BlockType::volume || model.jobs.contains(id)) return !model[shown(id)].library;
    return among(running_kinds, kind);
  }

  Node& node(DeclId declared) {
    const auto id = shown(declared);
    const auto kind = model.jobs.contains(id) ? BlockType::job : model[id].kind;
    const auto [found, is_new] = nodes.emplace(id, picture.nodes.size());
    if (is_new) picture.nodes.push_back({kind, {name(model, id)}, 0, {}, !model[id].in_use});
    return picture.nodes[found->second];
  }
};

Resources requested_by(model::Workload workload) {
  return {workload.cpus().value_or({}), workload.memory().value_or({})};
}

/// Adds a container to those of a host. Containers with the same name share one entry.
void add_container(std::vector<Container>& containers, const Container& added) {
  const auto same = std::ranges::find(containers, added.service, &Container::service);
  if (same == containers.end()) {
    containers.push_back(added);
  } else {
    same->requested = same->requested + added.requested;
  }
}

void add_services(PictureBuilder& builder, std::map<HostId, std::vector<Container>>& containers) {
  const auto& model = builder.model;
  std::map<DeclId, std::set<HostId>> hosts;
  for (const auto id : model.of_kind(BlockType::service)) {
    if (!builder.is_shown(id)) continue;
    const auto block = builder.shown(id);
    const Container container{.service = name(model, builder.everything ? id : block),
                              .requested = requested_by(model::Workload(model[id]))};
    const bool is_sidecar = topology::is_publisher(model, id) || proxy_of_address_holder(model, id) == block;
    auto& node = builder.node(id);
    for (const auto host : model.hosts_of(id)) {
      // A job needs its resources only while it runs.
      if (!model.jobs.contains(id)) add_container(containers[host], container);
      if (!is_sidecar) ++node.instances;
      if (hosts[block].insert(host).second) ++node.hosts;
      node.requested = node.requested + container.requested;
    }
  }
}

void add_apps(PictureBuilder& builder) {
  for (const auto id : builder.model.of_kind(BlockType::app)) {
    const model::AppView app(builder.model[id]);
    auto& node = builder.node(id);
    node.instances = *app.instances();
    node.requested = node.instances * requested_by(app);
    node.outside_pools = model::schedulers_of(*app).size() == 1 &&
                         model::engine_with(builder.model, *app, &schema::EngineTraits::has_own_nodes);
    if (!node.outside_pools) builder.picture.apps = builder.picture.apps + node.requested;
  }
}

Machine machine(const model::Host& host, const std::vector<Container>& containers) {
  Machine result{{host.name}, host.address, containers, 0, {}};
  for (const auto& container : containers) result.requested = result.requested + container.requested;
  return result;
}

Group group(const Model& model, DeclId id, const std::map<HostId, std::vector<Container>>& containers) {
  const auto& declaration = model[id];
  const bool slaves = declaration.kind == BlockType::slaves;
  auto hosts = model.hosts_of(id);
  std::ranges::sort(hosts, NaturalLess(), [&](HostId host) -> const auto& { return model.hosts[host].name; });
  Group result{name(model, id), declaration.kind, static_cast<std::int64_t>(hosts.size()), {}, {}, {}, {}};
  const auto set_capacity = [&](auto view) {
    result.cpus = view.cpus().optional();
    result.memory = view.memory().optional();
  };
  slaves ? set_capacity(model::SlavesView(declaration)) : set_capacity(model::MachinesView(declaration));
  for (const auto host : hosts) {
    const auto found = containers.find(host);
    if (slaves && found == containers.end()) {
      result.agents.push_back(model.hosts[host].name);
    } else {
      result.machines.push_back(
          machine(model.hosts[host], found == containers.end() ? std::vector<Container>{} : found->second));
    }
  }
  return result;
}

/// Adds the external servers that routes point to.
void add_servers(PictureBuilder& builder) {
  auto& nodes = builder.picture.nodes;
  std::map<std::string, std::size_t> indices;
  for (const auto proxy : builder.model.of_kind(BlockType::proxy)) {
    for (const auto& [label, route] : model::ProxyView(builder.model[proxy]).route()) {
      for (const auto server : topology::servers_of(route)) {
        const auto& address = *server;
        const auto [known, is_new] = indices.emplace(address, nodes.size());
        if (is_new) nodes.push_back({BlockType::route, {address}, 0, {}, true});
        builder.picture.edges.push_back({builder.nodes.at(proxy), known->second, Dependency::routes});
      }
    }
  }
}

/// Returns the edges of a proxy's virtual IP and mounts. The model lacks them, because the services that run
/// a proxy are created after its edges are collected.
std::vector<model::Edge> edges_of_proxies(const Model& model) {
  std::vector<model::Edge> edges;
  for (const auto id : model.of_kind(BlockType::service)) {
    if (const auto proxy = proxy_of_address_holder(model, id)) {
      edges.push_back({id, *proxy, model::EdgeKind::routes, model[id].span});
    }
  }
  for (const auto& [service, proxy] : model.runners) {
    for (const auto& [path, mount] : model::ServiceView(model[service]).mounts()) {
      edges.push_back({proxy, *mount.volume(), model::EdgeKind::mounts, mount.span()});
    }
  }
  return edges;
}

/// Returns an edge from each app and job to its scheduler. The model lacks them, because no script depends on
/// them.
std::vector<model::Edge> edges_to_schedulers(const Model& model) {
  const auto all = topology::marathons_of(model);
  std::vector<model::Edge> edges;
  for (const auto kind : {BlockType::app, BlockType::job}) {
    for (const auto id : model.of_kind(kind)) {
      const auto named = model::schedulers_of(model[id]);
      for (const auto scheduler : named.empty() ? all : named) {
        edges.push_back({id, scheduler, model::EdgeKind::starts, model[id].span});
      }
    }
  }
  return edges;
}

/// Classifies an edge. A service waits only for services on the same host.
Dependency dependency_kind(const Model& model, const model::Edge& edge) {
  switch (edge.kind) {
    case model::EdgeKind::builds:
      return Dependency::builds;
    case model::EdgeKind::mounts:
      return Dependency::mounts;
    case model::EdgeKind::routes:
      return Dependency::routes;
    case model::EdgeKind::reads:
      return Dependency::reads;
    case model::EdgeKind::starts:
      break;
  }
  const bool waits = model[edge.from].kind != BlockType::service || model.jobs.contains(edge.from) ||
                     model.jobs.contains(edge.to) || model::share_a_host(model, edge.from, edge.to);
  return waits ? Dependency::starts : edge.named_in_after ? Dependency::relies : Dependency::reads;
}

void add_edges(PictureBuilder& builder, const std::vector<model::Edge>& all) {
  auto& edges = builder.picture.edges;
  for (const auto& edge : all) {
    if (!builder.is_shown(edge.from) || !builder.is_shown(edge.to)) continue;
    builder.node(edge.from);
    builder.node(edge.to);
    const auto from = builder.nodes.at(builder.shown(edge.from)),
               to = builder.nodes.at(builder.shown(edge.to));
    if (from != to) edges.push_back({from, to, dependency_kind(builder.model, edge)});
  }
  std::sort(edges.begin(), edges.end());
  edges.erase(std::unique(edges.begin(), edges.end()), edges.end());
}

}  // namespace

Resources operator+(const Resources& left, const Resources& right) {
  return {add(left.cpus, right.cpus).value_or(Decimal::from_millionths(max_amount)),
          {add(left.memory.count, right.memory.count).value_or(max_amount)}};
}

Resources operator*(std::int64_t times, const Resources& each) {
  const auto cpus = multiply(each.cpus.millionths(), times).value_or(max_amount);
  return {Decimal::from_millionths(cpus), {multiply(each.memory.count, times).value_or(max_amount)}};
}

Picture make(const Model& model, bool everything) {
  PictureBuilder builder{model, everything, {}, {}};
  if (model.cluster.valid()) builder.picture.cluster = model[model.cluster].path;
  for (const auto kind : {BlockType::proxy, BlockType::slaves}) {
    for (const auto id : model.of_kind(kind)) builder.node(id);
  }
  std::map<HostId, std::vector<Container>> containers;
  add_services(builder, containers);
  add_apps(builder);
  for (const auto kind : {BlockType::machines, BlockType::slaves}) {
    for (const auto id : model.of_kind(kind)) {
      builder.picture.groups.push_back(group(model, id, containers));
      if (kind == BlockType::slaves) builder.node(id).instances = builder.picture.groups.back().size;
    }
  }
  if (everything) {
    for (const auto kind : static_kinds) {
      for (const auto id : model.of_kind(kind)) builder.node(id);
    }
  }
  add_servers(builder);
  add_edges(builder, model.edges);
  if (everything) add_edges(builder, edges_of_proxies(model));
  add_edges(builder, edges_to_schedulers(model));
  return std::move(builder.picture);
}

}  // namespace herdc::diagram
