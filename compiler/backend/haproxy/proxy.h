#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "compiler/backend/api/engine.h"
#include "compiler/backend/haproxy/route.h"
#include "compiler/model/model.h"
#include "compiler/model/value.h"
#include "compiler/support/diagnostics/sink.h"
#include "compiler/support/source/span.h"

namespace herdc::haproxy {

/// The ACME account that orders a proxy's certificates.
struct Acme {
  std::string directory;
  std::string email;
  std::string account_key;  ///< the name of a secret
  std::string ca;           ///< the name of a secret; empty for the public roots
  std::vector<Span> spans;  ///< the `acme` block first
};

/// The HTTPS listener.
struct Tls {
  std::int64_t port = 443;
  std::vector<SpannedString> certificates;  ///< names of secrets
  bool redirect = true;
  Span span;
  std::optional<Acme> acme = {};
  std::vector<SpannedString> names = {};  ///< the host names that need a certificate
};

/// A number and its source span.
struct SpannedNumber {
  std::int64_t value = 0;
  Span span;
};

/// The listener for the statistics page and the metrics.
struct Stats {
  SpannedNumber port;
  std::vector<SpannedString> allowed;  ///< client networks
};

/// The networks from which the hosts of one group, or the nodes of Kubernetes, connect.
struct ClusterNetworks {
  std::vector<std::string> networks;  ///< CIDR blocks, and IPv6 addresses
  std::vector<Span> origins;
  model::DeclId group = {};  ///< invalid for Kubernetes
};

/// The settings that apply to all listeners.
struct Listeners {
  bool ipv6 = false;
  Span ipv6_span;
  std::vector<SpannedString> proxy_protocol;  ///< networks that must send a PROXY header
  Span proxy_protocol_span;
  std::optional<SpannedNumber> client_connections;  ///< `max_client_connections`, if it is set
  std::vector<ClusterNetworks> cluster;             ///< exempt from the limit for each client
  std::optional<SpannedNumber> header_size;         ///< in bytes
  std::optional<Stats> stats;
};

/// The lines of a proxy's `haproxy` block.
struct RawLines {
  std::vector<SpannedString> global, defaults, frontend, sections;
};

/// The API of a scheduler that the refresher polls.
struct SchedulerApi {
  std::string_view engine;
  std::vector<backend::Endpoint> endpoints;
  std::optional<backend::ApiTls> tls;
  Span engine_span;          ///< its `provides`
  std::string_view columns;  ///< see `Engine::discovery_columns`
};

/// The settings of one proxy, which are the same on each of its hosts.
struct Proxy {
  std::string name;
  std::string cluster;
  Span span;
  std::int64_t port = 80;
  Span port_span;
  std::int64_t threads = 1;
  Span threads_span;
  std::vector<SpannedString> trusted_proxies;  ///< networks whose forwarding headers are kept
  Span trusted_proxies_span;
  std::int64_t connections = 0;         ///< client connections above which requests get a 503
  bool connections_from_memory = true;  ///< whether `connections` was derived instead of configured
  std::int64_t buffer = 16384;          ///< in bytes; a check reads only this much of a response
  Span connections_span;
  Span buffer_span;
  std::optional<Tls> tls;
  Listeners listeners;
  RawLines raw;
  std::optional<SpannedString> marathon_credentials;  ///< the name of a secret
  std::vector<Route> routes;
  Span routes_span;                                          ///< the `route` field
  std::map<std::string, SchedulerApi> apis;                  ///< by the name of the scheduler
  std::vector<std::pair<std::string, SpannedString>> hosts;  ///< the names and addresses of the Mesos agents
  bool resolves_agents = false;                              ///< an API returns the names of agents
};

/// Builds the settings of a `proxy` declaration, and reports those that HAProxy cannot represent.
Proxy build_proxy(const model::Model& model, const backend::Engines& engines, model::DeclId proxy,
                  DiagnosticSink& sink);

/// A route, and the pattern through which it receives a path.
struct SiteEntry {
  const Route* route;
  const topology::RoutePattern* pattern;
};
/// The routes of one host pattern, by path prefix. The prefix of all paths is empty.
using Site = std::map<std::string, SiteEntry>;

/// Returns the routes of each host pattern, with those of more general patterns for the paths that it lacks.
std::map<std::string, Site> sites_of(const Proxy& proxy);

/// Returns whether the proxy has slots that the refresher fills.
bool has_apps(const Proxy& proxy);

}  // namespace herdc::haproxy
