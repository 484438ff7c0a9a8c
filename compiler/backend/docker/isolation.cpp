#include "compiler/backend/docker/isolation.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/backend/docker/container_builder.h"
#include "compiler/backend/docker/scripts.h"
#include "compiler/linker/runtime.h"
#include "compiler/model/instances.h"
#include "compiler/model/topology/links.h"
#include "compiler/model/topology/networks.h"
#include "compiler/support/base/hash.h"

namespace herdc::docker {
namespace {

using runtime::literal;
using topology::cidr_blocks;
using topology::Isolation;

/// Returns the addresses of a socket as the PLACEs of runtime/host/isolation.sh.
std::vector<std::string> host_places(const topology::Socket& socket) {
  auto places = cidr_blocks(socket.addresses);
  std::set<std::string> addresses;
  for (const auto& host : socket.open_hosts) {
    if (topology::is_ipv4(host)) {
      addresses.insert(host);
    } else {
      places.push_back("local:" + host);
    }
  }
  for (const auto& block : cidr_blocks(addresses)) places.push_back("local:" + block);
  return places;
}

/// Returns the bits of a MAC address that identify a service; see mac_prefix_of in runtime/host/isolation.sh.
unsigned long mac_prefix_of(const std::string& deployment, const std::string& service) {
  constexpr unsigned long identifying_bits = 0xfcffffff;
  return std::stoul(sha256(deployment + " " + service + "\n").substr(0, 8), nullptr, 16) & identifying_bits;
}

void check_host_links(model::ServiceView service, DiagnosticSink& sink) {
  for (const auto entry : service.host_links()) {
    const auto text = entry.text().value_or("");
    if (topology::parse_host_link(text)) continue;
    sink.report(catalog::invalid_host_link, entry.span(), text)
        .with_hint(
            "write a port from 1 to 65535, or the IPv4 address of another machine with a port, such as "
            "\"169.254.169.254:80\"");
  }
}

/// Returns the spans of a destination, and of the hosts whose addresses it has.
std::vector<Span> destination_origins(const model::Model& model, const topology::Destination& destination) {
  std::vector<Span> origins;
  const auto owners = destination.service.valid() ? std::vector{destination.service}
                                                  : model.of_kind(schema::BlockType::slaves);
  for (const auto owner : owners) {
    for (const auto host : model.hosts_of(owner)) origins.push_back(model.hosts[host].span);
  }
  origins.push_back(destination.span);  // last, because a plan shows the first one for a changed address
  return origins;
}

void add_destinations(artifact::Lines& lines, const model::Model& model,
                      const topology::AccessMatrix& matrix) {
  lines.add("").add("# The name, the protocol, the ports, and where they are open.");
  for (const auto& [name, destination] : matrix.destinations) {
    for (const auto& socket : destination.sockets) {
      const auto places = socket.is_in_container ? "container:" + model[destination.service].name
                                                 : join(host_places(socket), " ");
      if (places.empty()) continue;  // it is published on a loopback address
      lines.add(fmt::format("destination {} {} {}:{} {}", literal(name), socket.protocol, socket.first,
                            socket.last, places),
                destination_origins(model, destination));
    }
  }
}

void add_link_names(artifact::Lines& lines, const model::Model& model) {
  lines.add("").add("# The names for `links`, which `herdc status` suggests.");
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    const auto runner = model.runners.find(id), replica = model.replicas.find(id);
    const bool is_server =
        runner != model.runners.end() && model[runner->second].kind != schema::BlockType::proxy;
    if (is_server || model.jobs.contains(id)) continue;
    const auto& declared = model[replica == model.replicas.end() ? id : replica->second];
    lines.add(fmt::format("link_of[{}]={}", literal(model[id].name), literal(declared.path)), declared.span);
  }
}

void add_client(artifact::Lines& lines, const model::Model& model, model::ServiceView client,
                const topology::AccessMatrix& matrix) {
  const auto key = literal(client->name);
  std::vector<std::string> hosts;
  for (const auto id : client.on()) hosts.push_back(model.hosts[*id].name);
  lines.add("", client->span);
  lines.add(fmt::format("client_hosts[{}]={}", key, literal(join(hosts, " "))), client.on().span());
  for (const auto name : client.networks()) {
    const auto network = model::ClusterView(model[model.cluster]).networks()[*name];
    if (*name == topology::default_network || network.external().is_true()) continue;
    const auto entry = fmt::format(" {}:{}", network.internal().is_true() ? "internal" : "own", *name);
    lines.add(fmt::format("client_networks[{}]+={}", key, literal(entry)), name.span());
  }
  for (const auto& [name, span] : matrix.clients.at(client->name)) {
    lines.add(fmt::format("client_access[{}]+={}", key, literal(" " + name)),
              {span, matrix.destinations.at(name).span});
  }
}

/// Returns the destinations that all unidentified containers on the hosts of a group may connect to.
topology::AccessMatrix::Grants shared_grants(const topology::AccessMatrix& matrix, model::DeclId group) {
  topology::AccessMatrix::Grants grants;
  for (const auto& client : matrix.guarded_clients) {
    if (client.shares_grants && client.groups.contains(group)) {
      grants.insert(client.grants.begin(), client.grants.end());
    }
  }
  return grants;
}

void add_guarded(artifact::Lines& lines, const topology::AccessMatrix& matrix, model::DeclId group) {
  if (matrix.guarded.empty()) return;
  lines.add("").add("# The destinations without authentication, and those that are open to all tasks here.");
  for (const auto& name : matrix.guarded) {
    lines.add("guarded+=" + runtime::literals({name}), matrix.destinations.at(name).span);
  }
  for (const auto& [name, span] : shared_grants(matrix, group)) {
    lines.add("shared_access+=" + runtime::literals({name}), {span, matrix.destinations.at(name).span});
  }
}

}  // namespace

void add_isolation(ContainerBuilder& builder, bool is_identified) {
  const auto& model = builder.model();
  const auto service = builder.service();
  const bool is_enforced = topology::isolation_of(model) == Isolation::enforce;
  check_host_links(service, builder.sink());
  if (is_enforced) {
    const auto mark = builder.sink().mark();
    for (const auto& [reason, span] : topology::bypasses_of(model, service)) {
      builder.sink()
          .report(catalog::escapes_isolation, span, service->path, reason)
          .with_hint("remove the setting; an intruder in this container could otherwise connect to any port");
    }
    model::attach_owner(service, mark, builder.sink());
  }
  const bool is_isolated = topology::is_isolated(model, service);
  if (!is_isolated && !is_identified) return;

  const auto span = is_isolated ? model::ClusterView(model[model.cluster]).isolation().span() : service->span;
  builder.container.is_isolated = true;
  // The script adds the MAC address, so this label makes it a part of the definition.
  builder.flag("label", "org.herdc.isolated=true", {span});
  for (const auto flag : service.docker_flags()) {
    if (!flag->starts_with("--mac-address")) continue;
    builder.sink()
        .report(catalog::unusable_docker_flag, flag.span(), "--mac-address",
                "the firewall identifies this container by its MAC address")
        .as_harm(!is_isolated)
        .with_hint("remove the flag");
  }
  const auto is_raw = [](auto name) { return name == "NET_RAW" || name == "ALL"; };
  if (is_enforced && std::ranges::none_of(service.capabilities().add(), is_raw) &&
      std::ranges::none_of(service.capabilities().drop(), is_raw)) {
    builder.flag("cap-drop", "NET_RAW", {span});
  }
}

void check_shared_access(const model::Model& model, const topology::AccessMatrix& matrix,
                         DiagnosticSink& sink) {
  for (const auto& client : matrix.guarded_clients) {
    if (!client.shares_grants || model.replicas.contains(client.id)) continue;
    const auto& workload = model[client.id];
    std::vector<std::string> groups, names;
    for (const auto group : client.groups) groups.push_back("`" + model[group].path + "`");
    std::ranges::sort(groups);
    for (const auto& [name, span] : client.grants) names.push_back(name);
    constexpr std::size_t max_names = 4;
    if (names.size() > max_names) {
      names.resize(max_names);
      names.back() = "others";
    }
    const auto mark = sink.mark();
    sink.report(catalog::shared_access, workload.span, workload.path, join(groups, ", "))
        .as_harm()
        .with_note(client.grants.begin()->second, "it references " + join(names, ", "))
        .with_hint(workload.kind == schema::BlockType::service
                       ? "the firewall cannot identify a container on an external network; leave that network"
                       : "an agent cannot tell its tasks apart; run it as a `service`, or with `network = "
                         "\"host\"`");
    model::attach_owner(workload, mark, sink);
  }
}

void check_identities(const model::Model& model, const topology::AccessMatrix& matrix,
                      const std::string& deployment, DiagnosticSink& sink) {
  std::map<unsigned long, model::ServiceView> owners;
  for (const auto service : model::all<model::ServiceView>(model)) {
    if (!matrix.clients.contains(service->name)) continue;
    const auto [owner, is_first] = owners.emplace(mac_prefix_of(deployment, service->name), service);
    if (is_first || owner->second->name == service->name) continue;
    sink.report(catalog::shared_identity, service->span, service->name, owner->second->name)
        .with_hint("rename the one that has not been deployed yet");
  }
}

bool has_isolation(const model::Model& model, model::DeclId group) {
  if (topology::isolation_of(model) == Isolation::off) return false;
  const auto is_in_group = [&](auto host) { return model.hosts[*host].machines == group; };
  return model[group].kind == schema::BlockType::machines ||
         std::ranges::any_of(model::all<model::ServiceView>(model),
                             [&](auto service) { return std::ranges::any_of(service.on(), is_in_group); });
}

artifact::Lines isolation_settings(const model::Model& model, const topology::AccessMatrix& matrix,
                                   model::DeclId group) {
  const auto mode = model::ClusterView(model[model.cluster]).isolation();
  const bool is_on = has_isolation(model, group);
  auto lines = entry_head(is_on ? mode.span() : model[group].span,
                          "The ports in the cluster that each container may connect to.");
  lines.add("isolation_mode=" + (is_on ? *mode : "off"));
  if (is_on) lines.add("isolated_blocks=" + runtime::literals(cidr_blocks(matrix.addresses)));
  add_destinations(lines, model, matrix);
  add_guarded(lines, matrix, group);
  if (is_on) add_link_names(lines, model);
  for (const auto client : model::all<model::ServiceView>(model)) {
    if (matrix.clients.contains(client->name)) add_client(lines, model, client, matrix);
  }
  return lines;
}

std::optional<backend::Property> guard_property(const model::Model& model,
                                                const topology::AccessMatrix& matrix, model::DeclId group) {
  if (matrix.guarded.empty()) return std::nullopt;
  backend::LineList lines;
  for (const auto& name : matrix.guarded) {
    const auto& destination = matrix.destinations.at(name);
    lines.add(name, destination.span);
    const auto origins = destination_origins(model, destination);
    for (const auto& socket : destination.sockets) {
      for (const auto& block : cidr_blocks(socket.addresses)) {
        lines.add(name + " at " + block, origins);
      }
    }
  }
  for (const auto& [name, span] : shared_grants(matrix, group)) {
    lines.add(name + " is open to all tasks", span);
  }
  return backend::property("unauthenticated ports", std::move(lines), backend::Effect::update_in_place,
                           matrix.destinations.at(*matrix.guarded.begin()).span);
}

std::optional<backend::Property> access_property(const topology::AccessMatrix& matrix,
                                                 const model::Declaration& service) {
  const auto grants = matrix.clients.find(service.name);
  if (grants == matrix.clients.end()) return std::nullopt;
  backend::LineList lines;
  lines.add("outside the cluster", service.span);
  for (const auto& [name, span] : grants->second) {
    const auto& destination = matrix.destinations.at(name);
    auto text = name;
    for (const auto& socket : destination.sockets) {
      if (matrix.guarded.contains(name)) break;  // `guard_property` has its addresses
      if (socket.is_in_container && destination.is_declared) {
        text += fmt::format(", port {} of its container", socket.first);
      }
      for (const auto& block : cidr_blocks(socket.addresses)) text += ", " + block;
    }
    lines.add(text, std::array{span, destination.span});
  }
  return backend::property("access", std::move(lines), backend::Effect::update_in_place, service.span);
}

}  // namespace herdc::docker
