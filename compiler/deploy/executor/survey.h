#pragma once

#include "compiler/deploy/executor/cluster_lock.h"

namespace herdc::deploy {

/// Gathers the reports from which the planner works. A method that returns false has emitted an error.
class Survey {
 public:
  /// Starts with the identities that are known so far.
  Survey(const Hosts& hosts, KnownHosts& known, const EventSink& emit);

  const HostReports& reports() const { return reports_; }

  /// Locks and examines the hosts of the scope, and examines the `excluded_jobs`.
  bool probe(ClusterLock& lock, HostClient::ProbeMode mode);

  /// Lists the containers of the hosts outside the scope, unless `record` shows where all data is. A record
  /// without versions may be incomplete, because the playbook has deployed since.
  void find_unrecorded_data(const Record& record);

  /// Identifies the machines outside the scope if a host is new, because their firewalls must admit it.
  void find_firewalls();

  /// Finds the reasons against the reinstallation of `targets`.
  bool check_reinstallation(Names targets);

 private:
  bool add(const std::map<std::string, ReportAnswer>& answers);

  const Hosts& hosts_;
  KnownHosts& known_;
  const EventSink& emit_;
  HostReports reports_;
};

}  // namespace herdc::deploy
