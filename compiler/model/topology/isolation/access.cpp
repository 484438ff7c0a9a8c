#include "compiler/model/topology/isolation/access.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/model/schedulers.h"
#include "compiler/model/tables.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/topology/engines/candidates.h"
#include "compiler/model/topology/engines/marathons.h"
#include "compiler/model/topology/ensemble.h"
#include "compiler/model/topology/links.h"
#include "compiler/model/topology/mentions.h"
#include "compiler/model/topology/networks.h"
#include "compiler/model/topology/overlap.h"
#include "compiler/model/topology/own_names.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/topology/routes.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/decimal.h"
#include "compiler/support/base/text.h"

namespace herdc::topology {
namespace {

using model::DeclId;
using model::Model;
using model::PortView;
using model::ServiceView;
using schema::BlockType;

constexpr std::int64_t dns_port = 53;
constexpr std::int64_t first_surge_port = 61000;  // see runtime/service/surge.sh

bool is_external_network(const Model& model, const std::string& name) {
  return model::ClusterView(model[model.cluster]).networks()[name].external().is_true();
}

/// Returns the name of a declared port: "db:5432", "dns:53/udp" or "media:10000-10020/udp".
std::string destination_name(ServiceView service, PortView port) {
  const auto first = *reachable_number(port);
  const auto range = port.last() ? fmt::format("-{}", first + *port.last() - *port.listen()) : "";
  return fmt::format("{}:{}{}{}", service->name, first, range, port.protocol() == "udp" ? "/udp" : "");
}

/// Returns the service of which `id` is a replica, or `id` itself.
DeclId original_of(const Model& model, DeclId id) {
  const auto found = model.replicas.find(id);
  return found == model.replicas.end() ? id : found->second;
}

/// Returns the entry of a host in `Socket::open_hosts`. An agent need not declare its address.
std::string key_of(const model::Host& host) {
  return is_ipv4(host.address) ? host.address : host.name;
}

/// Returns whether `text` is an IPv4 address at which a container can reach something other than itself.
bool is_remote_address(const std::string& text) {
  return is_ipv4(text) && !text.starts_with("127.") && !text.starts_with("0.");
}

bool is_on_managed_network(const Model& model, ServiceView service) {
  return std::ranges::any_of(networks_of(service),
                             [&](const auto& name) { return !is_external_network(model, name); });
}

bool is_part_of_mesos(ServiceView service) {
  return is_mesos_master(*service) || schema::traits_of(model::engine_of(*service)).uses_mesos;
}

/// Returns whether the tasks of an app or a job are on a bridge, and not on the network of their agent.
bool has_bridged_tasks(const model::Declaration& workload) {
  if (const auto job = model::as<model::JobView>(workload)) return job.image() && job.network() != "host";
  const model::AppView app(workload);
  if (const auto networks = app.marathon()["networks"].as_list(); !app.network() && !networks.empty()) {
    return networks.front().as_map()["mode"].as_string() != "host";
  }
  return app.image() && app.network() != "host";
}

/// Returns the ports of a proxy whose route leads to a server without authentication.
std::set<std::int64_t> open_listeners(const Model& model, model::ProxyView proxy) {
  const auto is_open = [&](PortView port) {
    return model::unauthenticated(model, model[port->owner]) && !requires_login(model, port);
  };
  std::set<std::int64_t> numbers;
  for (const auto& [label, route] : proxy.route()) {
    if (route.auth() || std::ranges::none_of(ports_of(route), is_open)) continue;
    for (const auto& pattern : patterns_of(label, route)) numbers.insert(pattern.port);
  }
  return numbers;
}

/// Returns whether anything can be `guarded`. Most clusters without a scheduler need no matrix.
bool has_open_server(const Model& model) {
  return !mesos_pools(model).empty() ||
         std::ranges::any_of(model::all<model::Workload>(model), [&](model::Workload workload) {
           return model::unauthenticated(model, *workload).exists();
         });
}

class MatrixBuilder {
 public:
  explicit MatrixBuilder(const Model& model) : model_(model) {}

  AccessMatrix build() && {
    const auto services = model_.of_kind(BlockType::service);
    for (const auto kind : {BlockType::machines, BlockType::slaves}) {
      for (const auto group : model_.of_kind(kind)) add_hosts(group);
    }
    for (const auto id : services) add_service(id);
    for (const auto& use : model_.address_uses) uses_[use.from].push_back(&use);
    if (!model_.guards_open_servers) result_.guarded.clear();
    find_guarded_sockets();
    for (const auto id : services) add_client(id);
    for (const auto kind : {BlockType::app, BlockType::job}) {
      for (const auto id : model_.of_kind(kind)) add_task_client(id);
    }
    for (auto& [id, grants] : all_grants_) distribute(id, std::move(grants));
    if (isolation_of(model_) == Isolation::off) drop_unused_destinations();
    return std::move(result_);
  }

 private:
  // Destinations

  void add_hosts(DeclId group) {
    for (const auto id : model_.hosts_of(group)) {
      const auto& host = model_.hosts[id];
      const bool is_agent = model_[group].kind == BlockType::slaves;
      host_keys_[host.name] = key_of(host);
      all_hosts_.insert(key_of(host));
      if (is_agent) agents_.open_hosts.insert(key_of(host));
      if (const auto port = agent_port(model_, model_[group], id)) add_agent_api(host, port->number, group);
      if (!is_ipv4(host.address)) continue;
      result_.addresses.insert(host.address);
      if (is_ipv4(host.public_address)) result_.addresses.insert(host.public_address);
      if (is_agent) agents_.addresses.insert(host.address);
    }
  }

  void add_agent_api(const model::Host& host, std::int64_t number, DeclId pool) {
    const auto name = fmt::format("(agents):{}", number);
    const Destination empty{{}, false, {{"tcp", number, number}}, model_[pool].span};
    auto& socket = result_.destinations.try_emplace(name, empty).first->second.sockets.front();
    socket.open_hosts.insert(key_of(host));
    for (const auto& address : {host.address, host.public_address}) {
      if (is_remote_address(address)) socket.addresses.insert(address);
    }
    result_.guarded.insert(name);
    agent_apis_.insert(name);
  }

  /// Returns the proxy that a service runs; absent for any other service.
  model::ProxyView proxy_of(DeclId service) const {
    const auto runner = model_.runners.find(service);
    return runner == model_.runners.end() ? model::ProxyView()
                                          : model::as<model::ProxyView>(model_[runner->second]);
  }

  void add_service(DeclId id) {
    if (model_.jobs.contains(id)) return;
    const ServiceView service(model_[id]);
    const auto proxy = proxy_of(id);
    instances_[original_of(model_, id)].push_back(id);
    if (proxy) instances_[model_.id_of(proxy)].push_back(id);
    service_named_[service->name] = id;
    if (is_mesos_master(*service)) mesos_masters_.push_back(id);
    const bool is_open = model::unauthenticated(model_, *service).exists();
    if (service.network() == "bridge") {
      result_.destinations[service->name + ":*"] = {id, false, {{.is_in_container = true}}, {service->span}};
      if (is_open) result_.guarded.insert(service->name + ":*");
    }
    const auto listeners = open_listeners(model_, proxy);
    for (const auto& [key, port] : service.ports()) {
      if (!port.listen()) continue;
      add_port(service, port);
      if (is_open || listeners.contains(*port.listen())) {
        result_.guarded.insert(destination_name(service, port));
      }
    }
  }

  void find_guarded_sockets() {
    for (const auto& name : result_.guarded) {
      const auto& destination = result_.destinations.at(name);
      for (const auto& socket : destination.sockets) {
        if (destination.is_declared || !socket.is_in_container) guarded_sockets_.push_back(socket);
      }
    }
    std::ranges::sort(guarded_sockets_, {}, &Socket::first);
  }

  void add_port(ServiceView service, PortView port) {
    auto& destination = result_.destinations[destination_name(service, port)];
    destination.service = model_.id_of(service);
    destination.is_declared = true;
    destination.span = port.span();
    const auto listen = *port.listen(), last = port.last().value_or(listen);
    if (service.network() == "bridge") destination.sockets.push_back({*port.protocol(), listen, last, true});
    if (is_private(port) || service.network() == "none") return;  // the Docker backend reports the latter

    const auto published = *reachable_number(port);
    Socket socket{*port.protocol(), published, published + last - listen};
    for (const auto id : service.on()) {
      const auto& host = model_.hosts[*id];
      const auto address = model::taken_port(model_, service, *port.raw(), *id).value().address;
      std::vector addresses{address};
      if (address == model::everywhere) {
        socket.open_hosts.insert(key_of(host));
        addresses = {host.address, host.public_address,
                     proxy_of(destination.service).vip().address().value_or("")};
      }
      std::ranges::copy_if(addresses, std::inserter(socket.addresses, socket.addresses.end()),
                           is_remote_address);
    }
    result_.addresses.insert(socket.addresses.begin(), socket.addresses.end());
    for (const auto* places : {&socket.addresses, &socket.open_hosts}) {
      for (const auto& place : *places) {
        published_[{place, socket.first == socket.last ? socket.first : 0}].insert(
            destination_name(service, port));
      }
    }
    destination.sockets.push_back(std::move(socket));
  }

  // Granting

  void grant(const std::string& name, Span span) {
    if (result_.destinations.contains(name)) grants_->emplace(name, span);
  }

  /// Grants a socket that is not a declared port.
  void grant_socket(const std::string& name, DeclId service, Socket socket, Span span) {
    result_.destinations.try_emplace(name, Destination{service, false, {std::move(socket)}, span});
    grant(name, span);
  }

  /// Grants the declared ports of a service or a proxy, and of its replicas, that `selects` accepts.
  template <class Selects>
  void grant_ports(DeclId target, Span span, const Selects& selects) {
    for (const auto id : instances_[target]) {
      const ServiceView service(model_[id]);
      for (const auto& [key, port] : service.ports()) {
        if (port.listen() && selects(port)) grant(destination_name(service, port), span);
      }
    }
  }

  void grant_port(DeclId target, const std::string& key, Span span) {
    narrowed_.insert(target);
    grant_ports(target, span, [&](PortView port) { return port->key == key; });
  }

  /// Grants the declared ports, and all others in the containers.
  void grant_everything(DeclId target, Span span) {
    grant_ports(target, span, [](PortView) { return true; });
    for (const auto id : instances_[target]) grant(model_[id].name + ":*", span);
  }

  /// Grants the ports that a client may mean if it names none. It must name a guarded one of a proxy.
  void grant_client_ports(DeclId target, Span span) {
    const auto service = model::as<ServiceView>(model_[target]);
    if (service && service.ports().empty()) return grant_everything(target, span);
    const auto ensemble = service ? ensemble_of(model_, service).value_or(Ensemble{}) : Ensemble{};
    const bool is_proxy = model_[target].kind == BlockType::proxy || proxy_of(target);
    grant_ports(target, span, [&](PortView port) {
      if (is_proxy) {
        return !result_.guarded.contains(fmt::format("{}:{}", model_[target].name, *port.listen()));
      }
      return std::ranges::none_of(ensemble.peer_ports,
                                  [&](const auto& peer) { return peer.first == port->key; });
    });
  }

  /// Grants a port on an address, or on a host without one. If a service declares it, that counts as a
  /// reference to it. Only the hosts know whether an address that the source does not declare is one of
  /// theirs.
  void grant_address(const std::string& address, std::int64_t number, Span span) {
    Socket wanted{.first = number, .last = number};
    if (is_remote_address(address)) {
      wanted.addresses = {address};
    } else if (all_hosts_.contains(address)) {
      wanted.open_hosts = {address};
    } else {
      return;
    }
    bool is_declared = false;
    for (const auto first : {number, std::int64_t{0}}) {
      for (const auto& name : published_[{address, first}]) {
        const auto& destination = result_.destinations.at(name);
        if (std::ranges::any_of(destination.sockets, [&](const auto& one) { return wanted.overlaps(one); })) {
          is_declared = true;
          narrowed_.insert(original_of(model_, destination.service));
          grant(name, span);
        }
      }
    }
    if (!is_declared) grant_socket(fmt::format("{}:{}", address, number), {}, wanted, span);
  }

  /// Grants each "HOST:PORT" and each URL in `text` whose host is an address or a name of the cluster.
  void grant_endpoints(std::string_view text, Span span) {
    for (const auto& endpoint : endpoints_in(text)) {
      const auto has_port = [&](const Socket& one) {
        return one.first <= endpoint.port && endpoint.port <= one.last;
      };
      if (!is_client_isolated_ && std::ranges::none_of(guarded_sockets_, has_port)) continue;
      if (!endpoint.is_port_implied) {
        grant_endpoint(endpoint.host, endpoint.port, span);
        continue;
      }
      // The program may add a port to such a URL, so it does not narrow a reference.
      const auto narrowed = narrowed_;
      grant_endpoint(endpoint.host, endpoint.port, span);
      narrowed_ = narrowed;
    }
  }

  void grant_endpoint(std::string host, std::int64_t number, Span span) {
    for (const auto address : client_.extra_hosts()[host].variants()) grant_address(*address, number, span);
    grant_routes(host, number, span);

    const auto domain = "." + model::ClusterView(model_[model_.cluster]).domain().value_or("");
    if (host.ends_with(domain) && !host_keys_.contains(host)) host.resize(host.size() - domain.size());
    grant_address(host_keys_.contains(host) ? host_keys_.at(host) : host, number, span);
    if (!service_named_.contains(host)) return;
    const auto target = service_named_.at(host);
    for (const auto& [key, port] : ServiceView(model_[target]).ports()) {
      if (port.listen() == number || port.host_port() == number) grant_port(target, key, span);
    }
  }

  /// Grants a listener of each proxy that has a route for `host`. One for HTTP may redirect to HTTPS.
  void grant_routes(const std::string& host, std::int64_t number, Span span) {
    for (const auto proxy : model::all<model::ProxyView>(model_)) {
      // The number comes first, because the test of the name reads all routes.
      const bool has_listener =
          proxy.port() == number || result_.destinations.contains(fmt::format("{}:{}", proxy->name, number));
      if (!has_listener || !is_name_of_proxy(model_, proxy, host)) continue;
      const auto https = proxy.port() == number ? proxy.tls().port().value_or(number) : number;
      grant_ports(model_.id_of(proxy), span,
                  [&](PortView port) { return port.listen() == number || port.listen() == https; });
    }
  }

  /// Grants the listener of a proxy, if `use` is one of the address of an app.
  void grant_app_address(const model::AddressUse& use) {
    const auto address = model_.app_addresses.find({use.to, use.port});
    if (address == model_.app_addresses.end()) return;
    for (const auto& endpoint : address->second.endpoints) grant_endpoints(endpoint, use.span);
  }

  /// A scheduler chooses the hosts and the ports of its tasks, so this grants all that are not guarded.
  void grant_agents(Span span) {
    if (agents_.open_hosts.empty()) return;
    const auto [entry, is_new] =
        result_.destinations.try_emplace("(agents):*", Destination{.service = {}, .span = span});
    grant(entry->first, span);
    if (!is_new) return;
    auto rest = agents_;
    for (const auto& socket : guarded_sockets_) {
      if (!socket.overlaps(rest)) continue;
      if (socket.first > rest.first) entry->second.sockets.emplace_back(rest).last = socket.first - 1;
      rest.first = socket.last + 1;
    }
    if (rest.first <= rest.last) entry->second.sockets.push_back(std::move(rest));
  }

  /// Grants what the settings mention. The `zk://` URL of Mesos masters leads a framework on to their leader.
  void grant_settings(const std::vector<Setting>& settings) {
    for (const auto& setting : settings) {
      grant_endpoints(setting.text, setting.span);
      for (const auto id : mesos_masters_) {
        const auto output = model_[id].outputs.find("zk");
        const auto* url = output == model_[id].outputs.end() ? nullptr : output->second.get<std::string>();
        if (url != nullptr && !url->empty() && setting.text.find(*url) != std::string::npos) {
          grant_client_ports(id, setting.span);
        }
      }
    }
  }

  // Clients

  void begin_client(DeclId id) {
    grants_ = &all_grants_[id];
    narrowed_.clear();
    client_ = model::as<ServiceView>(model_[id]);
    is_client_isolated_ = client_ && is_isolated(model_, client_);
  }

  void add_client(DeclId id) {
    const ServiceView client(model_[id]);
    if (client.network() == "none") return;
    begin_client(id);
    grant_everything(original_of(model_, id), client->span);
    for (const auto entry : client.links()) grant_everything(*entry, entry.span());
    grant_settings(settings_of(model_, client));
    for (const auto word : client.upgrade().gate()) grant_endpoints(word.text().value_or(""), word.span());
    add_proxy(proxy_of(id));
    add_references(id, model::image_lineage(model_, *client));
    add_host_links(client);  // after the references, which these must not narrow
    add_name_servers(client);
    add_schedulers(id);
  }

  void add_task_client(DeclId id) {
    if (result_.guarded.empty()) return;
    begin_client(id);
    grant_settings(task_settings_of(model_, model_[id]));
    add_references(id, model::image_lineage(model_, model_[id]));

    // The Mesos containerizer runs the executor on the task's network, from which it registers with the
    // agent.
    const auto app = model::as<model::AppView>(model_[id]);
    if (!app || runs_in_docker(app) || !has_bridged_tasks(model_[id])) return;
    for (const auto& name : agent_apis_) grant(name, containerizer_span(app));
  }

  void add_host_links(ServiceView client) {
    for (const auto entry : client.host_links()) {
      const auto link = parse_host_link(entry.text().value_or(""));
      if (!link) continue;  // the Docker backend reports it
      if (link->address.empty()) {
        grant_socket(fmt::format("*:{}", link->port), {},
                     {"any", link->port, link->port, false, result_.addresses, all_hosts_}, entry.span());
      } else {
        grant_address(link->address, link->port, entry.span());
      }
    }
  }

  /// Grants what the fields of a service and of its images read. A client that names a port of a service gets
  /// no other.
  void add_references(DeclId id, std::vector<DeclId> images) {
    auto readers = std::move(images);
    readers.push_back(proxy_of(id) ? model_.id_of(proxy_of(id)) : original_of(model_, id));
    std::map<DeclId, Span> targets;
    for (const auto reader : readers) {
      for (const auto* use : uses_[reader]) {
        if (!use->port.empty()) grant_port(use->to, use->port, use->span);
        grant_app_address(*use);
        targets.emplace(use->to, use->span);
      }
    }
    for (const auto& link : client_ ? links_of(model_, client_) : std::vector<Link>()) {
      targets.emplace(model_.id_of(link.target), link.span);
    }
    for (const auto& [target, span] : targets) {
      if (!narrowed_.contains(target)) grant_client_ports(target, span);
    }
  }

  void add_proxy(model::ProxyView proxy) {
    for (const auto& [label, route] : proxy.route()) add_route(route);
    const auto raw = proxy.haproxy();
    for (const auto lines : {raw.global(), raw.defaults(), raw.frontend(), raw.sections()}) {
      for (const auto line : lines) grant_endpoints(*line, line.span());
    }
  }

  void add_route(model::RouteView route) {
    for (const auto line : route.haproxy()) grant_endpoints(*line, line.span());
    const auto check_number = route.check_port().as<std::int64_t>();
    for (const auto server : servers_of(route)) {
      const auto colon = server->rfind(':');
      auto hosts = addresses_of_name(model_, server->substr(0, colon));
      hosts.insert(server->substr(0, colon));
      for (const auto& host : hosts) {
        grant_endpoints(host + server->substr(colon), server.span());
        if (check_number) grant_endpoints(fmt::format("{}:{}", host, *check_number), check_number.span());
      }
    }
    for (const auto port : ports_of(route)) {
      if (const auto service = model::as<ServiceView>(model_[port->owner])) {
        grant_port(port->owner, port->key, route.span());
        add_check_port(route, service, port);
        add_surge_ports(service, port, route.span());
      } else {
        add_app(port->owner, route.span());
      }
    }
  }

  /// Grants the port of a route's health check; see backend/haproxy/targets.cpp.
  void add_check_port(model::RouteView route, ServiceView service, PortView routed) {
    const auto own = route.check_port();
    const auto number = own.as<std::int64_t>();
    if (!number) {
      const auto key = own            ? own.text()
                       : route.only() ? service.leader_check().port().optional()
                                      : std::nullopt;
      if (key) grant_port(routed->owner, *key, route.span());
    } else if (!is_private(routed)) {
      for (const auto id : service.on()) {
        grant_address(routed.address().at(*id).value_or(key_of(model_.hosts[*id])), *number, own.span());
      }
    } else {
      for (const auto id : instances_[routed->owner]) {
        grant_socket(fmt::format("{}:{}", model_[id].name, *number), id, {"tcp", *number, *number, true},
                     own.span());
      }
    }
  }

  /// During an update, a second container of the service may get the requests, on ports that the host
  /// chooses.
  void add_surge_ports(ServiceView service, PortView routed, Span span) {
    if (!routed.listen() || is_private(routed) || !overlap_blocker(model_, service).empty()) return;
    Socket socket{.protocol = "tcp", .first = first_surge_port};
    for (const auto id : service.on()) {
      const auto key = key_of(model_.hosts[*id]);
      (is_ipv4(key) ? socket.addresses : socket.open_hosts).insert(key);
    }
    const auto name = fmt::format("{}.surge:{}-{}", service->name, socket.first, socket.last);
    if (result_.guarded.contains(destination_name(service, routed)) && result_.guarded.insert(name).second) {
      guarded_sockets_.insert(std::ranges::upper_bound(guarded_sockets_, socket.first, {}, &Socket::first),
                              socket);
    }
    grant_socket(name, routed->owner, std::move(socket), span);
  }

  /// A proxy queries the schedulers for the tasks of an app.
  void add_app(DeclId app, Span span) {
    const auto named = model::schedulers_of(model_[app]);
    for (const auto id : named.empty() ? marathons_ : named) grant_client_ports(id, span);
    grant_agents(span);
  }

  /// Docker forwards the queries of a container from that container's own address.
  void add_name_servers(ServiceView client) {
    for (const auto& [id, block] : model_.runners) {
      if (model_[block].kind != BlockType::dns) continue;
      grant_ports(id, model_[block].span, [](PortView port) { return port.listen() == dns_port; });
    }
    for (const auto server : client.dns()) {
      for (const auto address : server.variants()) grant_address(*address, dns_port, address.span());
    }
  }

  /// The parts of a scheduler connect to each other and to the agents. So do the clients of an app,
  /// unless they use its address.
  void add_schedulers(DeclId id) {
    if (const auto role = ServiceView(model_[id]).provides()) {
      grant_agents(role.span());
      const bool is_mesos = is_part_of_mesos(client_);
      for (const auto other : model::all<ServiceView>(model_)) {
        if (other.provides() && is_part_of_mesos(other) == is_mesos) {
          grant_client_ports(model_.id_of(other), role.span());
        }
      }
      for (const auto& name : agent_apis_) {
        if (is_mesos) grant(name, role.span());
      }
    }
    for (const auto* edge : model::edges_from(model_, id)) {
      if (model_[edge->to].kind != BlockType::app) continue;
      if (std::ranges::count(uses_[id], edge->to, &model::AddressUse::to) == 0) grant_agents(edge->span);
    }
  }

  // Guarded destinations

  bool leads_to_guarded(const std::string& name) const {
    const auto& destination = result_.destinations.at(name);
    if (result_.guarded.empty()) return false;
    if (result_.guarded.contains(name)) return true;
    if (destination.service.valid() && model::unauthenticated(model_, model_[destination.service])) {
      return true;
    }
    return std::ranges::any_of(destination.sockets, [&](const Socket& socket) {
      return std::ranges::any_of(guarded_sockets_,
                                 [&](const Socket& other) { return socket.overlaps(other); });
    });
  }

  /// Enters the grants of a workload into the result.
  void distribute(DeclId id, AccessMatrix::Grants grants) {
    const auto service = model::as<ServiceView>(model_[id]);
    if (service && is_isolated(model_, service)) result_.clients[service->name] = grants;
    std::erase_if(grants, [&](const auto& entry) { return !leads_to_guarded(entry.first); });
    // A proxy keeps its identity as its routes change, so that it is only reloaded.
    if (grants.empty() && (result_.guarded.empty() || !proxy_of(id))) return;
    if (!service) return add_guarded_tasks(id, std::move(grants));

    if (is_on_managed_network(model_, service)) result_.clients.try_emplace(service->name, grants);
    if (service.on().size() == 1) {
      std::erase_if(grants, [&](const auto& entry) {
        return is_own(model_, result_.destinations.at(entry.first), id);
      });
    }
    if (grants.empty()) return;
    AccessMatrix::GuardedClient client{id, std::move(grants), {}};
    for (const auto host : service.on()) client.groups.insert(model_.hosts[*host].machines);
    // A container has no identity on an external network; see runtime/service/network/isolation.sh.
    client.shares_grants = std::ranges::any_of(
        networks_of(service), [&](const auto& name) { return is_external_network(model_, name); });
    result_.guarded_clients.push_back(std::move(client));
  }

  void add_guarded_tasks(DeclId id, AccessMatrix::Grants grants) {
    if (!candidates_) candidates_.emplace(model_);
    AccessMatrix::GuardedClient client{id, std::move(grants), {}, has_bridged_tasks(model_[id])};
    for (const auto* agent : candidates_->agents_for(model_[id])) client.groups.insert(agent->pool);
    if (!client.groups.empty()) result_.guarded_clients.push_back(std::move(client));
  }

  /// Keeps the generated files from changing with the other services.
  void drop_unused_destinations() {
    auto used = result_.guarded;
    for (const auto& [name, grants] : result_.clients) {
      for (const auto& entry : grants) used.insert(entry.first);
    }
    for (const auto& client : result_.guarded_clients) {
      for (const auto& entry : client.grants) used.insert(entry.first);
    }
    std::erase_if(result_.destinations, [&](const auto& entry) { return !used.contains(entry.first); });
  }

  const Model& model_;
  AccessMatrix result_;
  std::map<std::string, std::string> host_keys_;  ///< the results of `key_of`, by the name of the host
  std::set<std::string> all_hosts_;               ///< the same
  Socket agents_;                                 ///< all ports of the agents
  std::map<std::string, DeclId> service_named_;
  /// The names of the declared destinations, by an address or host and by the port, which is 0 for a range.
  std::map<std::pair<std::string, std::int64_t>, std::set<std::string>> published_;
  std::map<DeclId, std::vector<DeclId>> instances_;  ///< the services that run a declared service or proxy
  std::map<DeclId, std::vector<const model::AddressUse*>> uses_;  ///< by their reader
  std::set<std::string> agent_apis_;                              ///< the names of those destinations
  std::vector<DeclId> mesos_masters_;
  const std::vector<DeclId> marathons_ = marathons_of(model_);
  std::vector<Socket> guarded_sockets_;  ///< sorted by their first port
  std::map<DeclId, AccessMatrix::Grants>
      all_grants_;  ///< by workload, whether or not the firewall needs them
  std::optional<Candidates> candidates_;

  ServiceView client_;  ///< the current one; absent if a scheduler runs it
  bool is_client_isolated_ = false;
  AccessMatrix::Grants* grants_ = nullptr;  ///< those of that client
  std::set<DeclId> narrowed_;               ///< the services of which it names a port
};

}  // namespace

Isolation isolation_of(const Model& model) {
  if (!model.cluster.valid()) return Isolation::off;
  const auto mode = model::ClusterView(model[model.cluster]).isolation();
  return mode == "enforce" ? Isolation::enforce : mode == "report" ? Isolation::report : Isolation::off;
}

bool is_isolated(const Model& model, ServiceView service) {
  return isolation_of(model) != Isolation::off && is_on_managed_network(model, service);
}

std::vector<Bypass> bypasses_of(const Model& model, ServiceView service) {
  std::vector<Bypass> found;
  if (service.network() != "bridge") return found;
  if (service.privileged().is_true()) found.push_back({"is privileged", service.privileged().span()});
  for (const auto name : service.capabilities().add()) {
    if (name == "NET_RAW" || name == "NET_ADMIN" || name == "ALL") {
      found.push_back({fmt::format("can forge its address with the capability `{}`", *name), name.span()});
    }
  }
  for (const auto name : service.networks()) {
    if (is_external_network(model, *name)) {
      found.push_back({fmt::format("joins the external network `{}`", *name), name.span()});
    }
  }
  return found;
}

bool Socket::overlaps(const Socket& other) const {
  const bool has_protocol = protocol == other.protocol || protocol == "any" || other.protocol == "any";
  const auto intersect = [](const auto& some, const auto& others) {
    return std::ranges::any_of(some, [&](const auto& one) { return others.contains(one); });
  };
  return has_protocol && first <= other.last && other.first <= last &&
         (intersect(addresses, other.addresses) || intersect(open_hosts, other.open_hosts));
}

std::optional<HostLink> parse_host_link(const std::string& text) {
  const auto parts = split(text, ":");
  if (parts.empty() || parts.size() > 2) return std::nullopt;
  const HostLink link{parts.size() == 2 ? parts.front() : "", parse_integer(parts.back()).value_or(0)};
  if (parts.size() == 2 && !is_remote_address(link.address)) return std::nullopt;
  if (link.port < Socket().first || link.port > Socket().last) return std::nullopt;
  return link;
}

AccessMatrix access_matrix(const Model& model) {
  if (isolation_of(model) == Isolation::off && !has_open_server(model)) return {};
  return MatrixBuilder(model).build();
}

std::set<DeclId> groups_using(const Model& model, const AccessMatrix& matrix, model::ProxyView proxy,
                              std::int64_t port) {
  std::set<DeclId> groups;
  const auto name = fmt::format("{}:{}", proxy->name, port);
  for (const auto& client : matrix.guarded_clients) {
    if (client.grants.contains(name) && !is_own(model, matrix.destinations.at(name), client.id)) {
      groups.insert(client.groups.begin(), client.groups.end());
    }
  }
  return groups;
}

bool is_own(const Model& model, const Destination& destination, DeclId service) {
  return original_of(model, destination.service) == original_of(model, service);
}

}  // namespace herdc::topology
