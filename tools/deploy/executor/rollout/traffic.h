#pragma once

#include "tools/deploy/executor/rollout/progress.h"

namespace herdc::deploy {

/// Keeps requests away from the containers that a batch stops.
class Traffic {
 public:
  Traffic(const Hosts& hosts, const Plan& plan, Progress& progress)
      : hosts_(hosts),
        scope_(hosts.scope),
        plan_(plan),
        progress_(progress),
        lost_proxy_hosts_(scope_.absent) {}

  /// The `endpoints` of the surge containers, by host.
  using Surges = std::map<std::string, Words>;

  /// The state of the proxies between `drain` and `resume`.
  struct Drained {
    Names proxy_hosts = {};  ///< those that may have drained a server
    bool may_stop = false;   ///< no proxy has refused or failed, so the batch may run
    bool has_surges = false;

    /// While servers are drained, commands outlast the first interrupt, so that the servers can be returned.
    int tolerated_interrupts() const { return proxy_hosts.empty() ? 0 : 1; }
  };

  /// Takes the containers that a batch stops out of their proxies, which use `surges` instead. Postpones the
  /// batch if a proxy refuses. Does nothing once the deployment must stop.
  Drained drain(const Batch& batch, const Surges& surges = {});

  struct Resumed {
    bool is_rejected = false;  ///< an updated server fails the health check of a proxy
    bool is_complete = true;   ///< no proxy still depends on a surge container
  };

  /// Returns the drained servers to the proxies, once they pass a new health check. If the batch has not run,
  /// they return at once: they may be failing because they still lack this very update.
  Resumed resume(const Batch& batch, const Drained& drained);

  /// Points the proxies at the previous version of a service again, whose port or check may differ.
  void restore_routes(const Deployment::Service& service, const std::string& host) const;

  /// Waits until no proxy uses the tasks that `step` stops.
  void hand_over(const Step& step) const;

 private:
  /// Returns the servers of a service's container on `host`, by the host of each proxy that may have them.
  std::map<std::string, Words> servers_of(const Deployment::Service& service, const std::string& host) const;
  /// Returns the hosts on which the plan has yet to update a proxy.
  Names outdated_hosts(const Deployment::Service& proxy) const;
  /// Returns the request for each host with a proxy.
  std::map<std::string, HostClient::Draining> plan_draining(const Batch& batch, const Surges& surges) const;

  const Hosts& hosts_;
  const Scope& scope_;
  const Plan& plan_;
  Progress& progress_;
  Names lost_proxy_hosts_;  ///< those outside the scope that could not be reached
};

/// Returns the `endpoints` that `host` has reported, except those that would let it send the requests of the
/// proxies on `proxy_host` to anything but itself. Their format is described in runtime/proxy/diversion.sh.
Words own_endpoints(Words endpoints, const Deployment::Host& host, const std::string& proxy_host);

}  // namespace herdc::deploy
