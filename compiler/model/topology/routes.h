#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/views.h"

/// The patterns and targets of a proxy's routes.
namespace herdc::topology {

/// The host of the pattern that matches the requests which no other route matches.
inline constexpr std::string_view any_host = "*";

/// A label or an alias of a route. It has either a host or a port.
struct RoutePattern {
  std::string text;
  Span span;
  std::string host = {};  ///< a name, `*.DOMAIN` or `any_host`
  std::string path = {};  ///< empty, or a prefix without a trailing slash
  std::int64_t port = 0;

  /// Returns whether the pattern has a host name without a wildcard.
  bool is_exact() const { return !host.empty() && host.front() != '*'; }
};

/// Splits a valid `route_pattern` into its parts.
RoutePattern parse_pattern(const std::string& text, Span span);

/// Returns the label of a route, followed by its aliases.
std::vector<RoutePattern> patterns_of(const std::string& label, model::RouteView route);

/// Returns the host names of all routes, including `*.DOMAIN` but not `any_host`, with the first use of each.
std::map<std::string, Span> host_names(model::ProxyView proxy);

/// Returns the name of HAProxy's backend for the route with `label`. Different labels have different names.
std::string backend_name(const std::string& label);

/// A destination of a route. In a valid route, it has either a port or servers.
struct RouteTarget {
  model::PortView port;
  model::ListView<model::Typed<std::string>> servers;
  model::Typed<std::int64_t> weight;  ///< absent unless the target is an entry of `targets`
  Span span;
  model::Typed<model::DeclId> on = {};  ///< absent unless the target selects one scheduler of its app
};

/// Returns the entries of `targets`, and the route's own `to` or `servers`. A redirect has none.
std::vector<RouteTarget> targets_of(model::RouteView route);
/// Returns the ports of all targets.
std::vector<model::PortView> ports_of(model::RouteView route);
/// Returns the external servers of all targets.
std::vector<model::Typed<std::string>> servers_of(model::RouteView route);

/// Returns "SERVICE.PORT:", which precedes the host in the name of a server for an entry of `targets`.
std::string server_prefix(const model::Model& model, model::PortView port);

/// Returns `port` and the same port of each replica of its service.
std::vector<model::PortView> replica_ports(const model::Model& model, model::PortView port);

/// Returns whether a route forwards HTTP requests, as opposed to TCP connections.
bool is_http(const std::string& label, model::RouteView route);

}  // namespace herdc::topology
