#include "compiler/model/topology/app_addresses.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/model/topology/routes.h"
#include "compiler/support/base/text.h"

namespace herdc::topology {
namespace {

using model::DeclId;
using model::PortView;
using model::RouteView;
using model::Value;

Value copy_of(model::View view) {
  return view ? *view.raw() : Value{};
}

bool leads_to(RouteView route, PortView port) {
  const auto is_same = [&](PortView other) { return other->owner == port->owner && other->key == port->key; };
  return std::ranges::any_of(ports_of(route), is_same);
}

/// A `route ":PORT"` replaces the listener of `service_ports`; see backend/haproxy/service_ports.cpp.
std::optional<ProxyListener> service_port_of(ClusterReader& cluster, DeclId proxy, PortView port) {
  if (!port.service()) return std::nullopt;
  const auto number = *port.service();
  const auto routes = cluster.field_of(proxy, schema::field::proxy::route);
  for (const auto& [label, route] : model::MapView<RouteView>(routes)) {
    if (std::ranges::count(patterns_of(label, route), number, &RoutePattern::port) == 0) continue;
    if (!leads_to(route, port)) return std::nullopt;
    return ProxyListener{proxy, number, copy_of(route.allow_from())};
  }

  const auto service_ports = cluster.field_of(proxy, schema::field::proxy::service_ports);
  const model::ServicePortsView selection(service_ports);
  if (!selection) return std::nullopt;
  if (selection.apps() && std::ranges::count(selection.apps().to_vector(), port->owner) == 0) {
    return std::nullopt;
  }
  return ProxyListener{proxy, number, copy_of(selection.allow_from())};
}

/// Finds a `route ":PORT"` that leads nowhere else, and asks for no password.
std::optional<ProxyListener> plain_route_of(ClusterReader& cluster, DeclId proxy, PortView port) {
  const auto routes = cluster.field_of(proxy, schema::field::proxy::route);
  for (const auto& [label, route] : model::MapView<RouteView>(routes)) {
    if (!leads_to(route, port) || targets_of(route).size() > 1 || route.auth()) continue;
    for (const auto& pattern : patterns_of(label, route)) {
      if (pattern.port != 0) return ProxyListener{proxy, pattern.port, copy_of(route.allow_from())};
    }
  }
  return std::nullopt;
}

/// Collects the changes that give a port an address.
class AddressAdvisor {
 public:
  AddressAdvisor(ClusterReader& cluster, const AddressRequest& request)
      : cluster_(cluster),
        request_(request),
        app_(cluster.path_of(request.app)),
        ports_(cluster.field_of(request.app, schema::field::app::ports)) {
    name_ = request.port;
    if (const auto* ports = ports_.get<model::Map>(); ports != nullptr && !ports->empty()) {
      if (!ports->contains(name_)) name_ = model::in_written_order(*ports).front()->first;
      port_ = PortView(ports->at(name_));
    }
    if (name_.empty()) name_ = "http";
  }

  std::vector<std::string> hints() {
    if (port_.protocol() == "udp") return {"proxies do not forward UDP, so run the program as a `service`"};
    if (!request_.is_written) read_endpoint();
    if (const auto listener = port_ ? find_listener(cluster_, port_) : std::nullopt) {
      give_single_address(listener->proxy);
    } else if (!only_kubernetes(cluster_, request_.app).valid()) {
      add_listener();
    } else if (!port_) {
      changes_.push_back(fmt::format("in the app `{}`, write `ports {{ {} = 8080 }}`", app_, name_));
    }
    if (changes_.size() <= 1) return changes_;

    std::vector hints{
        fmt::format("tasks move between hosts, so clients reach an app through a proxy; "
                    "make these {} changes:",
                    changes_.size())};
    for (const auto& change : changes_) hints.push_back(fmt::format("{}. {}", hints.size(), change));
    return hints;
  }

 private:
  void read_endpoint() {
    const auto endpoint = fmt::format("{}.ports.{}.endpoint", app_, name_);
    const bool is_whole = request_.before.empty() && request_.after.empty();
    changes_.push_back(
        is_whole ? fmt::format("here, write `{}`, which is \"HOST:PORT\"", endpoint)
                 : fmt::format("here, write `\"{}\\({}){}\"`", request_.before, endpoint, request_.after));
  }

  void add_listener() {
    const auto proxies = cluster_.declared(schema::BlockType::proxy);
    const bool has_number = port_.service() && !routed_ports().contains(*port_.service());
    if (!has_number) add_service_port(free_service_port());
    if (proxies.empty()) return add_proxy();

    const auto service_ports_of = [&](DeclId proxy) {
      return cluster_.field_of(proxy, schema::field::proxy::service_ports);
    };
    const auto serving =
        std::ranges::find_if(proxies, [&](DeclId id) { return !service_ports_of(id).is_none(); });
    const auto proxy = serving != proxies.end() ? *serving : proxies.front();
    const auto service_ports = service_ports_of(proxy);
    const model::ServicePortsView selection(service_ports);
    if (!selection) {
      change_proxy(proxy, "`service_ports {}`");
    } else if (selection.apps() && std::ranges::count(selection.apps().to_vector(), request_.app) == 0) {
      changes_.push_back(fmt::format("in the proxy `{}`, add `{}` to the `apps` of `service_ports`",
                                     cluster_.path_of(proxy), app_));
    }
    give_single_address(proxy);
  }

  void add_service_port(std::int64_t number) {
    const auto listen = !port_           ? "listen = 8080, "
                        : port_.listen() ? fmt::format("listen = {}, ", *port_.listen())
                                         : "";
    changes_.push_back(
        fmt::format("in the app `{}`, give the port a service port: `ports {{ {} = {{ {}service = {} }} }}`",
                    app_, name_, listen, number));
  }

  void add_proxy() {
    const auto machines = cluster_.declared(schema::BlockType::machines);
    const auto hosts = machines.empty() ? "HOSTS" : cluster_.path_of(machines.front());
    const auto vip = machines.empty() ? "" : vip_for(machines.front());
    changes_.push_back(fmt::format("declare `proxy edge {{ on = {}, service_ports {{}}{} }}`{}", hosts,
                                   vip.empty() ? "" : ", " + vip, vip.empty() ? "" : vip_remark));
  }

  void give_single_address(DeclId proxy) {
    if (!cluster_.field_of(proxy, schema::field::proxy::vip).is_none()) return;
    if (const auto vip = vip_for(proxy); !vip.empty()) {
      change_proxy(proxy, fmt::format("`{}`{}", vip, vip_remark));
    }
  }

  void change_proxy(DeclId proxy, const std::string& item) {
    changes_.push_back(fmt::format("in the proxy `{}`, add {}", cluster_.path_of(proxy), item));
  }

  /// Returns the `vip` block that a proxy on the hosts of `id` needs, or "".
  std::string vip_for(DeclId id) {
    const auto addresses = cluster_.addresses_of(id);
    if (request_.is_list || addresses.size() <= 1 || has_proxy_names(cluster_)) return "";
    const auto network = addresses.front().substr(0, addresses.front().rfind('.'));
    return fmt::format("vip {{ address = \"{}.250\" }}", network);
  }

  std::set<std::int64_t> routed_ports() {
    std::set<std::int64_t> numbers;
    for (const auto proxy : cluster_.declared(schema::BlockType::proxy)) {
      const auto routes = cluster_.field_of(proxy, schema::field::proxy::route);
      for (const auto& [label, route] : model::MapView<RouteView>(routes)) {
        for (const auto& pattern : patterns_of(label, route)) numbers.insert(pattern.port);
      }
    }
    return numbers;
  }

  /// Each port without a service port gets another number, so that the hints of two errors do not conflict.
  std::int64_t free_service_port() {
    auto taken = routed_ports();
    std::size_t earlier_ports = 0;
    bool is_earlier = true;
    for (const auto app : cluster_.declared(schema::BlockType::app)) {
      const auto ports = cluster_.field_of(app, schema::field::app::ports);
      for (const auto& [name, port] : model::MapView<PortView>(ports)) {
        if (app == request_.app && name == name_) is_earlier = false;
        if (port.service()) taken.insert(*port.service());
        if (!port.service() && is_earlier) ++earlier_ports;
      }
    }
    std::int64_t number = 10000;  // the first of Marathon's range
    for (; taken.contains(number) || earlier_ports > 0; ++number) {
      if (!taken.contains(number)) --earlier_ports;
    }
    return number;
  }

  static constexpr std::string_view vip_remark =
      ", with an unused address in the network of its hosts; each environment needs its own, which `change` "
      "sets";

  ClusterReader& cluster_;
  const AddressRequest& request_;
  const std::string app_;
  const Value ports_;
  std::string name_;  ///< of the port
  PortView port_;     ///< absent if the app has no ports
  std::vector<std::string> changes_;
};

}  // namespace

std::optional<ProxyListener> find_listener(ClusterReader& cluster, PortView port) {
  if (port.protocol() == "udp") return std::nullopt;
  const auto proxies = cluster.declared(schema::BlockType::proxy);
  for (const auto proxy : proxies) {
    if (auto listener = service_port_of(cluster, proxy, port)) return listener;
  }
  for (const auto proxy : proxies) {
    if (auto listener = plain_route_of(cluster, proxy, port)) return listener;
  }
  return std::nullopt;
}

DeclId only_kubernetes(ClusterReader& cluster, DeclId app) {
  const auto on = cluster.field_of(app, schema::field::app::on);
  const auto clusters = cluster.declared(schema::BlockType::kubernetes);  // the default, or else an error
  const auto schedulers = on.is_none() ? clusters : model::ListView<model::Typed<DeclId>>(on).to_vector();
  const bool is_only = schedulers.size() == 1 && std::ranges::count(clusters, schedulers.front()) > 0;
  return is_only ? schedulers.front() : DeclId{};
}

bool has_proxy_names(ClusterReader& cluster) {
  const auto has_domain = [&](DeclId id) {
    return !cluster.field_of(id, schema::field::cluster::domain).is_none();
  };
  return !cluster.declared(schema::BlockType::dns).empty() &&
         std::ranges::any_of(cluster.declared(schema::BlockType::cluster), has_domain);
}

void explain_app_address(ClusterReader& cluster, const AddressRequest& request,
                         diagnostics::Diagnostic& diagnostic) {
  for (const auto& hint : AddressAdvisor(cluster, request).hints()) diagnostic.with_hint(hint);
}

}  // namespace herdc::topology
