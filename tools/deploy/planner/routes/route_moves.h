#pragma once

#include "tools/deploy/planner/report.h"
#include "tools/deploy/planner/scope.h"

/// Finds the routes whose targets a deployment changes.
///
/// The running version of a service can serve the routes that the installed proxy sends to it, and its new
/// version those that the new proxy does. Neither is trusted with any other route.
namespace herdc::deploy {

/// A proxy on one host.
struct ProxyInstance {
  std::string name, host;

  auto operator<=>(const ProxyInstance&) const = default;
};

/// Some requests that an installed proxy sends to other services than the new one.
struct RouteMove {
  ProxyInstance instance;          ///< its host is empty if the proxy is new, and no other one precedes it
  std::string route;               ///< for display: "example.com/media"
  std::string pattern;             ///< see `pattern_of`
  std::string backend;             ///< in the new proxy; empty if the route is deleted
  bool is_new = false;             ///< no route has matched these requests so far
  Names losers = {};               ///< the services and apps whose new version must not receive them
  Names gainers = {};              ///< those whose running version must not receive them
  Names vacating = {};             ///< those that serve them at an address which another service takes
  bool opens_app_address = false;  ///< it is a new listener, at which apps reach another app
};

/// How the routes of a declared proxy change.
struct ProxyChange {
  const Deployment::Service* proxy;
  std::vector<RouteMove> moves = {};
  Names changed_backends = {};  ///< those whose servers or checks may not fit the running versions
  Names awaited = {};           ///< their targets, and all apps
  /// The patterns that an unfinished deployment still holds, by host. They end when all targets are updated.
  std::map<std::string, Report::Strings> held = {};
  bool has_too_many_routes = false;  ///< a host has reported more than can be compared
};

/// Compares the installed routes in `reports` with those of `proxy`.
///
/// `predecessors` are the proxies that it replaces. `vacating` are the services that stop on some host so
/// that another one can take their port.
ProxyChange compare_routes(const Scope& scope, const HostReports& reports, const Deployment::Service& proxy,
                           const std::set<ProxyInstance>& predecessors = {}, const Names& vacating = {});

/// Returns all services and apps that a proxy routes to.
Names targets_of(const Deployment::Service& proxy);

/// Returns whether the script of a service would start or load another version.
bool changes_version(const ServiceReport& line);

/// Returns the hosts outside the scope whose proxies may route to a service that `reports` say will change.
Names excluded_proxy_hosts(const Scope& scope, const HostReports& reports);

/// Returns the services outside the scope that must be up to date for a proxy of the scope, by host.
std::map<std::string, Names> excluded_targets(const Scope& scope, const HostReports& reports);

}  // namespace herdc::deploy
