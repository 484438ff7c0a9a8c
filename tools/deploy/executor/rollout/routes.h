#pragma once

#include "tools/deploy/executor/rollout/progress.h"

namespace herdc::deploy {

/// Compares the routes of the running proxies with their state before the first step.
class RouteMonitor {
 public:
  /// Samples the routes of the proxies in the scope. Checks nothing if `plan` cannot affect them. Leaves out
  /// the proxies of `--skip-route-check`.
  RouteMonitor(const Hosts& hosts, const Plan& plan, Progress& progress);

  /// Returns whether the proxies have a server for each route of `verify_all` now. Does not wait.
  bool are_serving() const;

  /// Fails the deployment unless each route works that worked before, or whose target is deployed.
  void verify_all() const;

  /// Fails the deployment unless each route of one proxy works that worked before. Returns true only if a
  /// route is known to be down, and not if the check could not run.
  bool has_broken_route(const Deployment::Service& proxy, const std::string& host) const;

  /// Waits for those of `backends` that should work in the end. Fails if one does not, or if the check cannot
  /// run.
  Answer confirm(const std::string& proxy, const std::string& host, Names backends) const;

  /// Returns those of `services` with a route that worked before the deployment, and now works on none of the
  /// proxies where it did.
  std::set<const Deployment::Service*> unreachable(
      const std::set<const Deployment::Service*>& services) const;

 private:
  /// The backends of one proxy on one host that lead to services and apps.
  struct ProxyRoutes {
    std::string host, proxy;
    Names working = {};     ///< before the deployment
    Names expected = {};    ///< after it: the working ones, and those whose target is deployed
    bool was_down = false;  ///< the proxy did not respond before the deployment
  };

  struct Check {
    Answer answer;
    Names dead = {};  ///< the backends without a healthy server
  };

  /// Waits a limited time until a server of each of `backends` passes a new health check.
  Check check(const ProxyRoutes& routes, const Names& backends) const;
  /// Works like `check`, and fails the deployment unless all of them work. Returns the dead ones.
  Names verify(const ProxyRoutes& routes, const Names& backends) const;
  void for_each_proxy(const std::function<void(std::size_t index)>& body) const;

  const Hosts& hosts_;
  Progress& progress_;
  std::vector<ProxyRoutes> proxies_;
};

}  // namespace herdc::deploy
