#include "compiler/model/topology/isolation/breach.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/model/host_layout.h"
#include "compiler/model/host_paths.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/secret_strings.h"
#include "compiler/model/topology/isolation/access.h"
#include "compiler/model/topology/links.h"
#include "compiler/model/topology/mentions.h"
#include "compiler/model/topology/own_names.h"
#include "compiler/model/topology/routes.h"
#include "compiler/model/workloads.h"

namespace herdc::topology {
namespace {

using model::DeclId;
using model::Model;
using model::ServiceView;

/// Returns the paths of the host that a volume may mount. A driver may take one as the name or in any option.
std::vector<std::string> host_paths_of(model::VolumeView volume) {
  std::vector<std::string> paths = {volume.external().name().value_or("")};
  for (const auto path : volume.host_path().variants()) paths.push_back(*path);
  for (const auto& [name, value] : volume.external().options()) paths.push_back(value.text().value_or(""));
  std::erase_if(paths, [](const std::string& path) { return !path.starts_with('/'); });
  return paths;
}

/// Returns whether a mount gives access to files of the host's system. herdc's servers keep their own below
/// its directory.
bool is_host_access(const std::string& path, bool is_writable) {
  return !model::is_server_storage(path) && model::exposes_host(path, is_writable);
}

/// Adds the settings of HERD4179, each of which may give the intruder the host.
void add_host_privileges(ServiceView service, std::vector<std::string>& reasons) {
  for (const auto name : service.capabilities().add()) {
    if (!model::is_harmless_capability(*name) && name != "ALL") {  // that one is a bypass already
      reasons.push_back(fmt::format("it has the capability `{}`", *name));
    }
  }
  for (const auto device : service.devices()) {
    for (const auto path : device.host_path().variants()) {
      if (!model::is_harmless_device(*path)) reasons.push_back(fmt::format("it has the device {}", *path));
    }
  }
  for (const auto flag : service.docker_flags()) {
    if (!model::is_harmless_flag(*flag)) {
      reasons.push_back(fmt::format("it has the flag `{}`", flag->substr(0, flag->find('='))));
    }
  }
}

/// `service` is absent for a workload on a scheduler.
void add_exceptions(const Model& model, ServiceView service, Breach& breach) {
  auto& reasons = breach.exceptions;
  if (service.network() != "none" && isolation_of(model) != Isolation::enforce) {
    reasons.emplace_back("the cluster does not set `isolation = \"enforce\"`");
  }
  if (!service) reasons.emplace_back("it runs on a scheduler");
  if (service.network() == "host") reasons.emplace_back("it uses the network of its host");
  for (const auto& bypass : bypasses_of(model, service)) reasons.push_back("it " + bypass.reason);
  add_host_privileges(service, reasons);
  for (const auto& volume : breach.volumes) {
    for (const auto& path : host_paths_of(model::VolumeView(model[volume.id]))) {
      if (is_host_access(path, volume.is_writable)) {
        reasons.push_back(fmt::format("it mounts {} of its host", path));
      }
    }
  }
}

/// Returns whether packets of the intruder can get to a destination at all.
bool has_path(const Model& model, ServiceView intruder, const Destination& destination) {
  const auto is_on_host = [](const Socket& one) { return !one.addresses.empty() || !one.open_hosts.empty(); };
  if (std::ranges::any_of(destination.sockets, is_on_host)) return true;
  return intruder && destination.service.valid() &&
         model::share_a_host(model, model.id_of(intruder), destination.service) &&
         (intruder.network() == "host" ||
          have_common_network(intruder, ServiceView(model[destination.service])));
}

/// Returns the grants of a client, with the declared ports that one of its ranges or host ports includes.
AccessMatrix::Grants effective_grants(const AccessMatrix& matrix, const std::string& client) {
  if (!matrix.clients.contains(client)) return {};
  auto grants = matrix.clients.at(client);
  for (const auto& [granted, span] : matrix.clients.at(client)) {
    const auto& wide = matrix.destinations.at(granted);
    if (wide.is_declared) continue;
    const auto is_included = [&](const Socket& socket) { return socket.overlaps(wide.sockets.front()); };
    for (const auto& [name, destination] : matrix.destinations) {
      if (destination.is_declared && std::ranges::any_of(destination.sockets, is_included)) {
        grants.emplace(name, span);
      }
    }
  }
  return grants;
}

Breach::Port port_of(const Model& model, const std::string& name, DeclId target, Span reference) {
  return {name, target, reference, target.valid() && model::unauthenticated(model, model[target]).exists()};
}

void add_ports(const Model& model, const AccessMatrix& matrix, ServiceView service, Breach& breach) {
  const bool is_confined = breach.exceptions.empty();
  const auto grants = is_confined ? effective_grants(matrix, service->name) : AccessMatrix::Grants();
  for (const auto& [name, destination] : matrix.destinations) {
    const bool is_open =
        is_confined ? grants.contains(name) : destination.is_declared || name.ends_with(":*");
    if (!is_open || !has_path(model, service, destination)) continue;
    const auto target = destination.service;
    if (target == breach.workload && !destination.is_declared) continue;
    auto& ports = destination.is_outbound ? breach.outbound_ports : breach.ports;
    ports.push_back(port_of(model, name, target, is_confined ? grants.at(name) : Span{}));
  }
  if (!is_confined) breach.ports.push_back({"*:*", {}, {}});
}

/// Returns the ports to which a route forwards. A server that is a declared port has the name of that port.
std::vector<Breach::Port> ports_behind(const Model& model, const AccessMatrix& matrix,
                                       model::RouteView route) {
  std::vector<Breach::Port> found;
  for (const auto routed : ports_of(route)) {
    for (const auto port : replica_ports(model, routed)) {
      const auto& owner = model[port->owner];
      const auto service = model::as<ServiceView>(owner);
      const auto name = service ? destination_name(service, port) : owner.name + ":" + port->key;
      found.push_back(port_of(model, name, port->owner, route.span()));
    }
  }
  for (const auto server : servers_of(route)) {
    const auto count = found.size();
    for (const auto& endpoint : endpoints_in(*server)) {
      Socket wanted{"tcp", endpoint.port, endpoint.port, false, addresses_of_name(model, endpoint.host)};
      wanted.addresses.insert(endpoint.host);
      const auto is_wanted = [&](const Socket& socket) { return wanted.overlaps(socket); };
      for (const auto& [name, destination] : matrix.destinations) {
        if (destination.is_declared && std::ranges::any_of(destination.sockets, is_wanted)) {
          found.push_back(port_of(model, name, destination.service, route.span()));
        }
      }
    }
    if (found.size() == count) found.push_back(port_of(model, *server, {}, route.span()));
  }
  return found;
}

/// Returns the routes of the proxy that listens on `port`, by their labels. A client chooses the host name of
/// its requests, so it can use all that share the port.
std::map<std::string, model::RouteView> routes_on(const Model& model, const Breach::Port& port) {
  std::map<std::string, model::RouteView> routes;
  const auto runner = model.runners.find(port.service);
  if (runner == model.runners.end()) return routes;
  const auto proxy = model::as<model::ProxyView>(model[runner->second]);
  const auto is_port = [&](std::int64_t number) {
    return port.name == fmt::format("{}:{}", model[port.service].name, number);
  };
  const bool is_shared = is_port(proxy.port().value_or(0)) || is_port(proxy.tls().port().value_or(0));
  for (const auto& [label, route] : proxy.route()) {
    for (const auto& pattern : patterns_of(label, route)) {
      if (pattern.port == 0 ? is_shared : is_port(pattern.port)) routes.emplace(label, route);
    }
  }
  return routes;
}

/// Follows the routes from the ports of the intruder, also through further proxies.
void add_forwarded(const Model& model, const AccessMatrix& matrix, Breach& breach) {
  std::set<std::pair<DeclId, std::string>> followed;  // proxies and labels
  auto reached = breach.ports;
  for (std::size_t i = 0; i < reached.size(); ++i) {
    const auto proxy = reached[i].service;
    for (const auto& [label, route] : routes_on(model, reached[i])) {
      if (!followed.emplace(proxy, label).second) continue;
      for (const auto& port : ports_behind(model, matrix, route)) {
        breach.forwarded.push_back({port, model[proxy].name, label});
        reached.push_back(port);
      }
    }
  }
}

Breach::Outbound outbound_of(const Model& model, ServiceView service, const Breach& breach) {
  if (!breach.exceptions.empty()) return Breach::Outbound::all;
  const auto networks = model::ClusterView(model[model.cluster]).networks();
  const auto is_internal = [&](const std::string& name) { return networks[name].internal().is_true(); };
  return std::ranges::all_of(networks_of(service), is_internal) ? Breach::Outbound::none
                                                                : Breach::Outbound::except_link_local;
}

void add_data(const Model& model, model::Workload workload, Breach& breach) {
  std::map<std::string, DeclId> secrets;
  for (const auto secret : workload.secrets()) secrets.emplace(model[*secret].path, *secret);
  for (const auto value : model::possible_templates(workload)) {
    for (const auto secret : model::secrets_in(model, value)) {
      secrets.emplace(secret->path, model.id_of(secret));
    }
  }
  for (const auto& [path, id] : secrets) breach.secrets.push_back(id);

  for (const auto& [path, mount] : workload.mounts()) {
    const model::VolumeView volume(model[*mount.volume()]);
    const auto paths = volume.host_path().variants();
    breach.volumes.push_back({*mount.volume(),
                              paths.empty() ? model::docker_volume_name(model, volume) : *paths.front(),
                              !mount.read_only().is_true()});
  }
}

}  // namespace

std::string_view describe(Breach::Outbound outbound) {
  if (outbound == Breach::Outbound::none) return "none";
  return outbound == Breach::Outbound::all ? "all addresses outside the cluster, including link-local ones"
                                           : "all addresses outside the cluster, except for link-local ones";
}

std::vector<DeclId> breachable(const Model& model) {
  std::vector<DeclId> all;
  for (const auto kind : {schema::BlockType::service, schema::BlockType::app, schema::BlockType::job}) {
    std::ranges::copy(model.of_kind(kind), std::back_inserter(all));
  }
  return all;
}

std::optional<Breach> breach_of(const Model& model, const std::string& name) {
  for (const auto id : breachable(model)) {
    const auto& declaration = model[id];
    if (declaration.name != name && declaration.path != name) continue;
    Breach breach{id};
    const auto workload =
        declaration.kind == schema::BlockType::job ? model::as_service(declaration) : declaration;
    add_data(model, model::Workload(workload), breach);
    const auto service = model::as<ServiceView>(declaration);
    const auto matrix = access_matrix(model);
    add_exceptions(model, service, breach);
    add_ports(model, matrix, service, breach);
    add_forwarded(model, matrix, breach);
    breach.outbound = outbound_of(model, service, breach);
    if (breach.outbound == Breach::Outbound::none) breach.outbound_ports.clear();
    return breach;
  }
  return std::nullopt;
}

}  // namespace herdc::topology
