#pragma once

#include <thread>

#include "tools/deploy/executor/identities.h"

namespace herdc::deploy {

/// The locks of one command. It locks the first host of the cluster before the others, so that deployments
/// exclude each other even if their --limit options differ.
class ClusterLock {
 public:
  /// A dry run takes no lock.
  ClusterLock(const Hosts& hosts, bool is_dry_run) : hosts_(hosts), is_dry_run_(is_dry_run) {}

  /// Returns the first host, or "" if it does not take part.
  const std::string& first_host() const { return first_host_; }

  /// Locks the first host, unless it is outside the scope and cannot be identified. Returns false after an
  /// error event.
  bool lock_first_host(KnownHosts& known, const EventSink& emit);

  /// Locks and examines each host in the scope of `hosts`, with one command for both.
  std::map<std::string, ReportAnswer> lock_and_probe(const Hosts& hosts, HostClient::ProbeMode mode);

  /// Renews the lock of the first host until the result is destroyed. That lock would expire after 30 minutes
  /// without a step there.
  [[nodiscard]] std::jthread keep_renewing() const;

  /// Stores `records_for` each host and releases its lock, even after an interrupt. The first host is last,
  /// so that the next deployment starts only when all records are stored. Returns a manual step for each
  /// failure.
  Remarks release(const std::function<HostClient::Records(const std::string& host)>& records_for);

 private:
  const Hosts& hosts_;
  const bool is_dry_run_;
  std::string first_host_;
  Names locked_;  ///< the hosts on which this command has tried to take the lock
};

}  // namespace herdc::deploy
