#include <algorithm>
#include <map>

#include "compiler/domain/marathons.h"
#include "compiler/model/common_machines.h"
#include "compiler/picture/picture.h"
#include "compiler/picture/resources.h"

namespace herdc::picture {
namespace {

namespace field = schema::field;
using model::DeclId;
using model::HostId;
using model::Model;
using schema::BlockType;

constexpr std::array running = {BlockType::proxy, BlockType::service, BlockType::app, BlockType::slaves};
constexpr std::array still = {BlockType::image, BlockType::base, BlockType::volume, BlockType::secret};

template <std::size_t N>
bool among(const std::array<BlockType, N>& kinds, BlockType kind) {
  return std::find(kinds.begin(), kinds.end(), kind) != kinds.end();
}

/// Of several clusters, `east.zookeeper` is `zookeeper` in the picture of `east`.
std::string name(const Model& model, DeclId id) {
  const auto& path = model[id].path;
  const auto cluster = model.cluster.valid() ? model[model.cluster].path + "." : "";
  return path.starts_with(cluster) ? path.substr(cluster.size()) : path;
}

/// Nodes and edges by declaration, while they are collected. The service that runs a proxy is the proxy.
struct Draft {
  const Model& model;
  bool everything;
  Picture picture;
  std::map<DeclId, std::size_t> nodes;

  DeclId shown(DeclId id) const {
    const auto proxy = model.proxies.find(id);
    return proxy == model.proxies.end() ? id : proxy->second;
  }

  bool has_a_place(DeclId id) const {
    const auto kind = model[id].kind;
    return among(running, kind) || (everything && among(still, kind));
  }

  Node& node(DeclId declared) {
    const auto id = shown(declared);
    const auto [found, is_new] = nodes.emplace(id, picture.nodes.size());
    if (is_new) picture.nodes.push_back({model[id].kind, {name(model, id)}, 0, {}, !model[id].in_use});
    return picture.nodes[found->second];
  }
};

/// Amounts are checked, so a field that varies by host or is missing counts nothing.
Resources asked_by(const model::Declaration& declaration, schema::FieldId cpus, schema::FieldId memory) {
  const auto* processors = declaration.find(cpus);
  const auto* bytes = declaration.find(memory);
  Resources asked;
  if (processors != nullptr && processors->get<Decimal>() != nullptr)
    asked.cpus = *processors->get<Decimal>();
  if (bytes != nullptr && bytes->get<model::Bytes>() != nullptr) asked.memory = *bytes->get<model::Bytes>();
  return asked;
}

void add_services(Draft& draft, std::map<HostId, std::vector<Container>>& containers) {
  for (const auto id : draft.model.of_kind(BlockType::service)) {
    const auto& service = draft.model[id];
    const auto asked = asked_by(service, field::service::cpus, field::service::memory);
    auto& node = draft.node(id);
    for (const auto host : draft.model.hosts_of(id)) {
      containers[host].push_back({name(draft.model, id), asked});
      ++node.copies;
      node.asked = node.asked + asked;
    }
  }
}

void add_apps(Draft& draft) {
  for (const auto id : draft.model.of_kind(BlockType::app)) {
    const auto& app = draft.model[id];
    auto& node = draft.node(id);
    node.copies = model::integer(app, field::app::instances);
    node.asked = node.copies * asked_by(app, field::app::cpus, field::app::memory);
    draft.picture.apps = draft.picture.apps + node.asked;
  }
}

Machine machine(const model::Host& host, const std::vector<Container>& containers) {
  Machine made{{host.name}, host.address, containers, 0, {}};
  for (const auto& container : containers) made.asked = made.asked + container.asked;
  return made;
}

template <class T>
std::optional<T> amount(const model::Declaration& declaration, schema::FieldId field) {
  const auto* value = declaration.find(field);
  const auto* found = value == nullptr ? nullptr : value->get<T>();
  return found == nullptr ? std::nullopt : std::optional<T>(*found);
}

Group group(const Model& model, DeclId id, const std::map<HostId, std::vector<Container>>& containers) {
  const auto& declaration = model[id];
  const bool slaves = declaration.kind == BlockType::slaves;
  const auto hosts = model.hosts_of(id);
  Group made{name(model, id), declaration.kind, static_cast<std::int64_t>(hosts.size()), {}, {}, {}, {}};
  made.cpus = amount<Decimal>(declaration, slaves ? field::slaves::cpus : field::machines::cpus);
  made.memory = amount<model::Bytes>(declaration, slaves ? field::slaves::memory : field::machines::memory);
  for (const auto host : hosts) {
    const auto found = containers.find(host);
    if (slaves && found == containers.end())
      made.agents.push_back(model.hosts[host].name);
    else
      made.machines.push_back(
          machine(model.hosts[host], found == containers.end() ? std::vector<Container>{} : found->second));
  }
  return made;
}

/// Machines that no declaration stands for, and routes lead to.
void add_servers(Draft& draft) {
  auto& nodes = draft.picture.nodes;
  std::map<std::string, std::size_t> places;
  for (const auto proxy : draft.model.of_kind(BlockType::proxy))
    for (const auto& [domain, route] : model::map(draft.model[proxy], field::proxy::route)) {
      const auto* servers = route.get<model::Record>()->find(field::route::servers);
      if (servers == nullptr) continue;
      for (const auto& server : *servers->get<model::List>()) {
        const auto& address = *server.get<std::string>();
        const auto [known, is_new] = places.emplace(address, nodes.size());
        if (is_new) nodes.push_back({BlockType::route, {address}, 0, {}, true});
        draft.picture.edges.push_back({draft.nodes.at(proxy), known->second, Need::routes});
      }
    }
}

/// A proxy's services are made after the model's edges were collected: the address in front of it, and what
/// it mounts, are not among them.
std::vector<model::Edge> edges_of_proxies(const Model& model) {
  std::vector<model::Edge> edges;
  for (const auto& [service, proxy] : model.proxies) {
    for (const auto id : model.of_kind(BlockType::service))
      if (model[id].path == model[proxy].path + "-address")
        edges.push_back({id, proxy, model::EdgeKind::routes, model[id].span});
    for (const auto& [path, mount] : model::map(model[service], field::service::mounts))
      if (const auto* volume = mount.get<model::Record>()->find(field::mount::volume)->get<DeclId>())
        edges.push_back({proxy, *volume, model::EdgeKind::mounts, mount.span});
  }
  return edges;
}

/// No edge of the model says who launches apps, since no script waits for that.
std::vector<model::Edge> edges_to_marathons(const Model& model) {
  const auto all = domain::marathons_of(model);
  std::vector<model::Edge> edges;
  for (const auto app : model.of_kind(BlockType::app))
    if (const auto marathon = domain::marathon_of(model, all, app); marathon.valid())
      edges.push_back({app, marathon, model::EdgeKind::starts, model[app].span});
  return edges;
}

/// Services wait for each other on one machine only.
Need need(const Model& model, const model::Edge& edge) {
  switch (edge.kind) {
    case model::EdgeKind::builds:
      return Need::builds;
    case model::EdgeKind::mounts:
      return Need::mounts;
    case model::EdgeKind::routes:
      return Need::routes;
    case model::EdgeKind::reads:
      return Need::reads;
    case model::EdgeKind::starts:
      break;
  }
  const bool waits =
      model[edge.from].kind != BlockType::service || model::share_a_machine(model, edge.from, edge.to);
  return waits ? Need::starts : edge.named_in_after ? Need::relies : Need::reads;
}

void add_edges(Draft& draft, const std::vector<model::Edge>& all) {
  auto& edges = draft.picture.edges;
  for (const auto& edge : all) {
    if (!draft.has_a_place(edge.from) || !draft.has_a_place(edge.to)) continue;
    draft.node(edge.from);
    draft.node(edge.to);
    const auto from = draft.nodes.at(draft.shown(edge.from)), to = draft.nodes.at(draft.shown(edge.to));
    if (from != to) edges.push_back({from, to, need(draft.model, edge)});
  }
  std::sort(edges.begin(), edges.end());
  edges.erase(std::unique(edges.begin(), edges.end()), edges.end());
}

}  // namespace

Picture make(const Model& model, bool everything) {
  Draft draft{model, everything, {}, {}};
  if (model.cluster.valid()) draft.picture.cluster = model[model.cluster].path;
  for (const auto kind : {BlockType::proxy, BlockType::slaves})
    for (const auto id : model.of_kind(kind)) draft.node(id);
  std::map<HostId, std::vector<Container>> containers;
  add_services(draft, containers);
  add_apps(draft);
  for (const auto kind : {BlockType::machines, BlockType::slaves})
    for (const auto id : model.of_kind(kind)) {
      draft.picture.groups.push_back(group(model, id, containers));
      if (kind == BlockType::slaves) draft.node(id).copies = draft.picture.groups.back().size;
    }
  if (everything)
    for (const auto kind : still)
      for (const auto id : model.of_kind(kind)) draft.node(id);
  add_servers(draft);
  add_edges(draft, model.edges);
  add_edges(draft, edges_of_proxies(model));
  add_edges(draft, edges_to_marathons(model));
  return std::move(draft.picture);
}

}  // namespace herdc::picture
