// The rule about every path to a program that does not authenticate its clients: ports, routes and ingresses.

#include "compiler/checks/unauthenticated.h"

#include <set>

#include "compiler/checks/addresses.h"
#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/instances.h"
#include "compiler/model/topology/engines/agents.h"
#include "compiler/model/topology/engines/marathons.h"
#include "compiler/model/topology/own_names.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/topology/routes.h"
#include "compiler/model/workloads.h"

namespace herdc::checks {
namespace {

using model::RouteView;

// Ports

void report_open_port(const Declaration& owner, Span span, std::string_view clients, std::string hint,
                      DiagnosticSink& sink) {
  const auto mark = sink.mark();
  sink.report(catalog::opened_port, span, owner.path, clients).about(owner.span).with_hint(std::move(hint));
  model::attach_owner(owner, mark, sink);
}

/// Reports the first network of `allow_from` beyond the cluster's hosts. Returns whether there is one.
bool check_port_clients(const Declaration& owner, topology::Clients allow_from, DiagnosticSink& sink) {
  for (const auto network : allow_from) {
    if (*network == topology::cluster_clients) continue;
    report_open_port(owner, network.span(), network->ends_with("/0") ? "everyone" : *network,
                     "remove `allow_from`, which defaults to \"cluster\", and use a proxy route with `auth` "
                     "or an SSH tunnel",
                     sink);
    return true;
  }
  return false;
}

void check_service_access(const Model& model, ServiceView service, DiagnosticSink& sink) {
  // A job runs a client from the image.
  if (!model::unauthenticated(model, *service) || model::job_of(model, service)) return;
  if (service.network() == "host" && service.ports().empty()) {
    report_open_port(*service, service.network().span(), "everyone",
                     "list its `ports`, because the firewall restricts only those", sink);
  }
  for (const auto& [name, port] : service.ports()) {
    if (check_port_clients(*service, port.allow_from(), sink)) break;
  }
}

void check_app_access(const Model& model, AppView app, DiagnosticSink& sink) {
  const bool may_listen =
      !app.ports().empty() || app.network() == "host" || app.marathon() || app.nomad() || app.kubernetes();
  if (!model::unauthenticated(model, *app) || topology::requires_login(model, app.ports()["http"])) return;
  if (may_listen) {
    sink.report(catalog::unrestrictable_port, app->span, app->path)
        .as_harm()
        .with_hint(
            "if it is Chronos, set `api_login`; the firewall of an agent admits every task to its ports");
  }
  for (const auto rule : app.ingress()) {
    sink.report(catalog::open_route, rule.span(), *rule.host(), app->path)
        .with_note(app->span, "this server does not authenticate its clients")
        .with_hint("remove the rule, and use a proxy route with `auth` or `allow_from`");
  }
}

// Routes

/// A server without authentication that a route leads to.
struct OpenServer {
  std::string name;
  Span span;
  bool is_mesos = false;
};

/// The host names that the requests of a route can have. It is empty if they can have any.
using HostNames = std::vector<std::string>;

HostNames forwarded_names(const std::string& label, RouteView route) {
  for (const auto& [name, value] : route.request_headers()) {
    if (to_lower(name) == "host") return {};
  }
  HostNames names;
  for (const auto& pattern : topology::patterns_of(label, route)) {
    if (!pattern.is_exact()) return {};
    names.push_back(pattern.host);
  }
  return names;
}

/// Returns whether a request for one of `names` that arrives at the `port` of a proxy can match `pattern`.
bool can_match(const topology::RoutePattern& pattern, const HostNames& names, PortView port) {
  if (pattern.port != 0) return port.listen() == pattern.port;
  const bool is_frontend = port->key == "http" || port->key == "https";
  return is_frontend && (names.empty() || !pattern.is_exact() || contains(names, pattern.host));
}

/// Follows routes to their servers, also through further proxies. Use one object for each search.
class RouteSearch {
 public:
  explicit RouteSearch(const Model& model) : model_(model) {}

  /// Returns a server without authentication behind a route of `proxy`, if there is one.
  std::optional<OpenServer> behind_route(ProxyView proxy, const std::string& label, RouteView route) {
    if (route.auth() || !visited_.insert(&*route).second) return std::nullopt;
    const auto names = forwarded_names(label, route);
    for (const auto port : topology::ports_of(route)) {
      if (auto found = behind_port(names, model_[port->owner], port)) return found;
    }
    for (const auto server : topology::servers_of(route)) {
      if (auto found = behind_addresses(proxy, names, *server)) return found;
      if (route.only()) return {{*server, server.span()}};  // only Mesos masters have an external leader
    }
    for (const auto line : route.haproxy()) {
      if (auto found = behind_addresses(proxy, names, *line)) return found;
    }
    return std::nullopt;
  }

  /// Does the same for each `HOST:PORT` in `text`. HOST may be any of the cluster's own DNS names.
  std::optional<OpenServer> behind_addresses(ProxyView proxy, const HostNames& names,
                                             const std::string& text) {
    const auto lowercase = to_lower(text);
    for (auto endpoint : find_endpoints(lowercase)) {
      if (endpoint.host.ends_with('.')) endpoint.host.remove_suffix(1);
      if (auto found = behind_endpoint(proxy, names, endpoint)) return found;
      for (const auto& address : topology::addresses_of_name(model_, std::string(endpoint.host))) {
        if (auto found = behind_endpoint(proxy, names, {endpoint.text, address, endpoint.port})) return found;
      }
    }
    return std::nullopt;
  }

 private:
  std::optional<OpenServer> behind_endpoint(ProxyView proxy, const HostNames& names,
                                            const Endpoint& endpoint) {
    for (const auto workload : all<Workload>(model_)) {
      for (const auto& [name, port] : workload.ports()) {
        if (!may_listen_at(proxy, workload, port, endpoint)) continue;
        if (auto found = behind_port(names, *workload, port)) return found;
      }
    }
    for (const auto pool : all<model::SlavesView>(model_)) {
      for (const auto host : model_.hosts_of(model_.id_of(*pool))) {
        if (!names_host(proxy, endpoint, host)) continue;
        const auto port = topology::agent_port(model_, *pool, host);
        if (port && port->number == endpoint.port) return {{pool->path, pool->span, true}};
      }
    }
    return std::nullopt;
  }

  /// Returns the proxy that `owner` is or runs, or an absent view.
  ProxyView proxy_of(const Declaration& owner) const {
    const auto runs = model_.runners.find(model_.id_of(owner));
    return model::as<ProxyView>(runs == model_.runners.end() ? owner : model_[runs->second]);
  }

  std::optional<OpenServer> behind_port(const HostNames& names, const Declaration& owner, PortView port) {
    const auto proxy = proxy_of(owner);
    if (!proxy && model::unauthenticated(model_, owner) && !topology::requires_login(model_, port)) {
      return {{owner.path, owner.span, topology::is_mesos_master(owner)}};
    }
    // The `allow_from` of a further proxy does not count, because it sees only the address of the first one.
    for (const auto& [label, route] : proxy.route()) {
      for (const auto& pattern : topology::patterns_of(label, route)) {
        if (!can_match(pattern, names, port)) continue;
        if (auto found = behind_route(proxy, label, route)) return found;
      }
    }
    return std::nullopt;
  }

  /// Returns whether `endpoint` can mean `host` in the container of `proxy`.
  bool names_host(ProxyView proxy, const Endpoint& endpoint, HostId id) const {
    constexpr std::string_view local_prefixes[] = {"0.0.0.0", "127.", "172.17.", "localhost"};
    const auto& host = model_.hosts[id];
    if (mentions_host(endpoint.host, host)) return true;
    if (!host.public_address.empty() && endpoint.host == host.public_address) return true;
    return std::ranges::any_of(local_prefixes,
                               [&](auto prefix) { return endpoint.host.starts_with(prefix); }) &&
           contains(proxy.on(), id);
  }

  /// Returns whether a connection from `proxy` to `endpoint` can arrive at a port of `workload`.
  bool may_listen_at(ProxyView proxy, Workload workload, PortView port, const Endpoint& endpoint) const {
    const auto service = model::as<ServiceView>(*workload);
    const auto count =
        (port.last() ? *port.last() - port.listen().value_or(0) + 1 : 1) * service.replicas().value_or(1);
    const auto starts_range = [&](auto first) {
      return first && *first <= endpoint.port && endpoint.port < *first + count;
    };
    if (!starts_range(port.host_port()) && !starts_range(port.listen())) return false;
    if (endpoint.host == workload->name || contains(service.aliases(), endpoint.host) ||
        contains(port.address().variants(), endpoint.host) ||
        proxy_of(*workload).vip().address() == endpoint.host) {
      return true;
    }
    const auto is_named = [&](HostId host) { return names_host(proxy, endpoint, host); };
    if (service) return std::ranges::any_of(service.on().to_vector(), is_named);
    return std::ranges::any_of(all<model::SlavesView>(model_), [&](auto pool) {
      return std::ranges::any_of(model_.hosts_of(model_.id_of(*pool)), is_named);
    });
  }

  const Model& model_;
  std::set<const model::Record*> visited_;
};

void check_proxy_access(const Model& model, ProxyView proxy, DiagnosticSink& sink) {
  const auto report = [&](Span span, std::string_view name, const OpenServer& server) -> auto& {
    return sink.report(catalog::open_route, span, name, server.name)
        .with_note(server.span, server.is_mesos
                                    ? "even with logins, Mesos accepts forged messages on this port"
                                    : "this server does not authenticate its clients");
  };
  // With the PROXY protocol, a client chooses the address that `allow_from` tests.
  const bool has_true_addresses = !topology::is_open_to_the_public(proxy.proxy_protocol());
  for (const auto& [label, route] : proxy.route()) {
    const auto clients = route.allow_from();
    if (clients && has_true_addresses && !topology::is_open_to_the_public(clients)) continue;
    if (const auto server = RouteSearch(model).behind_route(proxy, label, route)) {
      auto& finding = report(route.span(), label, *server);
      finding.with_hint(
          "restrict access with `allow_from = [\"10.0.0.0/8\"]`, or set `auth` to a secret with `user:hash` "
          "lines");
      if (!has_true_addresses) finding.with_hint("list only the load balancers in `proxy_protocol`");
      if (!clients) {
        finding.with_fix(diagnostics::insertion_fix(route.key_span(), "allow_from = [\"10.0.0.0/8\"]"));
      }
    }
  }
  const auto raw = proxy.haproxy();
  for (const auto lines : {raw.global(), raw.defaults(), raw.frontend(), raw.sections()}) {
    for (const auto line : lines) {
      if (const auto server = RouteSearch(model).behind_addresses(proxy, {}, *line)) {
        report(line.span(), "haproxy", *server)
            .with_hint("use a `route` with `allow_from` or `auth` instead");
      }
    }
  }
}

}  // namespace

bool leads_to_open_server(const Model& model, ProxyView proxy, const std::string& label, RouteView route) {
  return RouteSearch(model).behind_route(proxy, label, route).has_value();
}

/// Whoever controls ZooKeeper, Mesos, a framework or the registry is root on all agents.
void check_unauthenticated_access(const Model& model, DiagnosticSink& sink) {
  for (const auto service : all<ServiceView>(model)) check_service_access(model, service, sink);
  for (const auto pool : all<model::SlavesView>(model)) {
    if (const auto hosts = model.hosts_of(model.id_of(*pool));
        !hosts.empty() && topology::agent_port(model, *pool, hosts.front())) {
      check_port_clients(*pool, pool.allow_from(), sink);
    }
  }
  for (const auto app : all<AppView>(model)) check_app_access(model, app, sink);
  for (const auto proxy : all<ProxyView>(model)) check_proxy_access(model, proxy, sink);
}

}  // namespace herdc::checks
