#pragma once

#include "compiler/deploy/executor/host_client.h"

/// Asks the running proxies whether their routes have a healthy server.
namespace herdc::deploy {

/// The backends of one proxy on one host that lead to services and apps.
struct ProxyRoutes {
  std::string host, proxy;
  Names working = {};     ///< before the deployment
  Names expected = {};    ///< after it: the working ones, and those whose target is deployed
  bool was_down = false;  ///< the proxy did not respond before the deployment
};

/// Returns the routes of the proxies in the scope. Returns none if `plan` cannot affect them, or with
/// `--service-option=--force`.
std::vector<ProxyRoutes> sample_routes(const Hosts& hosts, const Plan& plan);

struct RouteCheck {
  Answer answer;
  Names dead = {};  ///< the backends without a healthy server
};

/// Waits a limited time until a server of each of `backends` passes a new health check.
RouteCheck check_routes(const Hosts& hosts, const ProxyRoutes& routes, const Names& backends);

/// Returns those of `services` with a route that worked before the deployment, and now works on none of the
/// proxies where it did.
Names unreachable_services(const Hosts& hosts, const std::vector<ProxyRoutes>& proxies,
                           const Names& services);

}  // namespace herdc::deploy
