#pragma once

#include "compiler/backend/haproxy/render.h"

/// The parts of `render_config`, and the facts that `render_route_table` shares with them.
namespace herdc::haproxy {

/// Quotes `value` as one word of the configuration.
inline std::string word(std::string_view value) {
  return ConfigWord::literal(value).text();
}

/// Adds the `bind` lines for HTTP and HTTPS, and the rules that must come before all others.
void add_binds(artifact::Lines& lines, const Proxy& proxy);

/// Adds the `bind` lines of a route that has a port of its own, and the rules for its connections.
void add_bind(artifact::Lines& lines, const Proxy& proxy, std::int64_t port, Span span);

/// Adds the frontends, and the backends that answer requests which reach no route.
void add_frontends(artifact::Lines& lines, const Proxy& proxy);

/// Adds the rules that set `txn.route` to the name of the backend for a request, which may be followed by a
/// slash and the matching path. They read the file of `render_route_map` and need `txn.host`.
void add_route_lookup(artifact::Lines& lines, const Proxy& proxy);

/// Adds the resolvers that the routes need: Docker's for containers, which get a new address when they are
/// replaced, and those of /etc/resolv.conf for the DNS names in `servers`.
void add_resolvers(artifact::Lines& lines, const Proxy& proxy);

/// Adds the backend of `route`.
void add_backend(artifact::Lines& all, const Proxy& proxy, const Route& route);

/// Returns the Host header of a route's health checks.
SpannedString check_host(const Route& route);

/// Returns whether the health checks of a route send the proxy's `marathon_credentials`.
bool check_logs_in(const Proxy& proxy, const Route& route);

/// Returns the option `port` of a target's servers, or nothing if checks use the routed port.
std::optional<std::int64_t> check_port_option(const Target& target);

/// Returns the options of a server that concern requests and not checks, each after a space.
std::string connection_options(const Route& route, const Target& target, const Server& server);

}  // namespace herdc::haproxy
