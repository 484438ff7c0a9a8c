#pragma once

#include "compiler/deploy/executor/progress.h"

namespace herdc::deploy {

/// Keeps requests away from the containers that a batch stops.
class Traffic {
 public:
  /// The proxies learn their next routes from the generated files, unless `is_maintenance` is set.
  Traffic(const Hosts& hosts, Progress& progress, bool is_maintenance)
      : hosts_(hosts), scope_(hosts.scope), progress_(progress), is_maintenance_(is_maintenance) {}

  /// Runs an operation. It outlasts the first interrupt while servers are drained, so that they can be
  /// returned.
  Answer call(const std::string& host, Words words, Files files = {}) const;

  /// The `endpoints` of the surge containers, by host.
  using Surges = std::map<std::string, Words>;
  /// Takes the hosts of a batch out of all proxies, which use `surges` instead. Returns false if a proxy
  /// refuses.
  bool drain(const Batch& batch, const Surges& surges);

  /// Returns the drained servers to the proxies, once they pass a new health check. If the batch has not run,
  /// they return at once: they may be failing because they still lack this very update. Returns false if a
  /// proxy rejects an updated server.
  bool resume(const Batch& batch, bool has_run);

  /// Points the proxies at the previous version of a service again, whose port or check may differ.
  void restore_routes(const Step& step) const;

  /// Waits until no proxy uses the tasks that `step` stops.
  void hand_over(const Step& step) const;

 private:
  /// Returns the servers of a step's container, by the host of their proxy.
  std::map<std::string, Words> servers_of(const Step& step) const;

  const Hosts& hosts_;
  const Scope& scope_;
  Progress& progress_;
  const bool is_maintenance_;
  const std::string wait_seconds_ = std::to_string(hosts_.settings.wait_seconds);
  Names drained_;  ///< the hosts whose proxies the current batch has drained
  bool has_surges_ = false;
  Names lost_proxies_;  ///< hosts outside the scope that could not be reached
};

/// Returns the `endpoints` that `host` has reported, except those that would let it send the requests of the
/// proxies on `proxy_host` to anything but itself. Their format is described in runtime/deploy/diversion.sh.
Words own_endpoints(Words endpoints, const Deployment::Host& host, const std::string& proxy_host);

}  // namespace herdc::deploy
