#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "compiler/model/topology/routes.h"
#include "compiler/model/views.h"
#include "compiler/support/source/span.h"

namespace herdc::haproxy {

/// A string and its source span.
struct SpannedString {
  std::string text;
  Span span;
};

/// The health check of a route's servers. Without a path, it only opens a TCP connection.
struct HealthCheck {
  std::optional<std::string> path;
  std::string expected;  ///< a substring of the response body; empty if the status is enough
  Span span;
  bool is_marathon = false;    ///< whether the check needs the proxy's `marathon_credentials`
  std::string status = "200";  ///< of a healthy server, unless the route sets `check_status`
  bool is_of_app = false;      ///< whether it comes from the `health` of the route's apps
  bool redirects_to_itself =
      false;  ///< whether the response must have the server's own host as its `Location`
};

/// The `inter`, `fastinter`, `fall` and `rise` settings of a health check.
struct CheckTiming {
  model::Duration interval;
  model::Duration retry;
  std::int64_t fall = 1;
  std::int64_t rise = 1;
  std::vector<Span> spans;
};

/// A server with a fixed address or name.
struct Server {
  std::string name;
  std::string address;  ///< "ADDRESS:PORT"
  std::vector<Span> spans;
  bool is_container = false;  ///< the address is the name of a container on the same host
  std::string host = {};      ///< the machine that publishes it, if that is one of the cluster
  std::string service = {};   ///< its service, if `name` has to tell it apart from others
  std::string dns_name = {};  ///< the name in `servers`; empty for an IP address
  bool follows_dns = false;   ///< the address has that name, which the proxy resolves while it runs
};

/// Placeholder servers for the tasks of an app. The refresher in the proxy's container fills them at run
/// time.
struct Slots {
  std::string prefix;  ///< the name of a slot without its number
  std::int64_t count = 0;
  std::string scheduler;         ///< the name of the service that runs the app
  std::string service;           ///< see `backend::Discovery`
  std::string port;              ///< see `backend::Discovery`
  Span span;                     ///< of `count`
  bool lists_unhealthy = false;  ///< see `backend::Discovery`
  /// `Discovery::port` of the port that checks use, or else `Discovery::service`. Empty for the routed port.
  std::string check_port = {};
};

/// The servers of one destination of a route, and the settings that they share. An app has one target for
/// each of its schedulers.
struct Target {
  model::PortView port;     ///< absent for `servers`
  std::string owner;        ///< the name of that service or app
  Span span;                ///< the entry of `targets`, or the route
  model::DeclId scheduler;  ///< invalid unless the port belongs to an app
  bool forwards = false;    ///< whether the servers are nodes that pass each connection on to some task
  model::PortView checked;  ///< set if checks use a port of the same service or app, selected by name
  std::int64_t share = 0;   ///< of the traffic, relative to the other targets
  std::vector<Server> servers;
  std::optional<Slots> slots;
  std::int64_t instances = 0;              ///< the number of servers when all are healthy
  std::optional<std::int64_t> weight;      ///< of each server, from 0 to 256
  std::optional<std::int64_t> check_port;  ///< set if checks use another port, whose number is known
  bool tls = false;
  bool check_tls = false;
  bool http2 = false;
  bool check_http2 = false;
  Span check_port_span;
};

/// An HAProxy backend and the patterns that select it.
struct Route {
  model::RouteView source;  ///< for the options that are rendered as written
  std::string label;
  std::string backend;
  Span span;
  std::vector<topology::RoutePattern> patterns;
  bool valid = false;  ///< false after an error that leaves the options unsafe to render
  bool http = true;
  bool https_redirect = false;
  HealthCheck check;
  CheckTiming timing;
  bool leader = false;                 ///< only the elected Mesos master passes the check
  std::optional<SpannedString> users;  ///< the name of the userlist and of its secret
  std::optional<SpannedString> ca;     ///< the name of the secret that verifies the servers
  std::vector<Target> targets;
  std::vector<SpannedString> raw_lines;
  std::vector<model::DeclId> refused_pools;  ///< see `refuse_agents`
  bool serves_images = false;                ///< those pools may still pull from it

  /// Returns the first pattern with a host name that is not a wildcard, or null.
  const topology::RoutePattern* exact_host() const;
  bool has_host() const;
  bool has_port() const;
};

/// Returns the spans of the values that the lines about `server` contain.
std::vector<Span> server_origins(const Target& target, const Server& server);

/// Sets the `weight` of each target: its `share` divided among its `instances`, and scaled to HAProxy's
/// range.
void scale_weights(std::vector<Target>& targets);

}  // namespace herdc::haproxy
