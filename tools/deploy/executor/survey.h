#pragma once

#include "tools/deploy/executor/cluster_lock.h"

namespace herdc::deploy {

/// Gathers the reports from which the planner works. A method that returns false has emitted an error.
class Survey {
 public:
  /// Starts with the identities that are known so far.
  Survey(const Hosts& hosts, KnownHosts& known, const EventSink& emit);

  const HostReports& reports() const { return reports_; }

  /// Locks and examines the hosts of the scope, and examines the `excluded_jobs`.
  bool probe(ClusterLock& lock, HostClient::ProbeMode mode);

  /// Lists the containers of the hosts outside the scope, if `record` lacks a service with data, or if
  /// such a service or a single one is about to start. The record does not know what scripts have started.
  void find_unrecorded_data(const Record& record);

  /// Finds out which of the old and new locations of the pending moves and restores hold data.
  bool find_relocated_data();

  /// Reads the routes of the proxies outside the scope, and examines the services outside it that gain a
  /// route.
  void find_excluded_parties();

  /// Compares the `copies_to_compare` of secrets on the reachable hosts with the values of this deployment.
  bool find_outdated_secrets();

  /// Identifies the machines outside the scope if a host is new, or is joining the tunnel, because their
  /// firewalls and tunnels must admit it.
  void find_firewalls();

  /// Finds the reasons against the reinstallation of `targets`.
  bool check_reinstallation(Names targets);

 private:
  /// Adds the lines of one kind from hosts that need not answer. `subject` is for the warning.
  template <class Kind>
  void add_optional(const std::map<std::string, ReportAnswer>& answers, std::string_view subject);
  bool add(const std::map<std::string, ReportAnswer>& answers);

  const Hosts& hosts_;
  KnownHosts& known_;
  const EventSink& emit_;
  HostReports reports_;
};

}  // namespace herdc::deploy
