#pragma once

#include "tools/deploy/executor/host_client.h"
#include "tools/deploy/planner/status.h"

/// The commands that need no plan and no lock.
namespace herdc::deploy {

/// The options of `query_status`.
struct StatusQuery {
  bool measures_usage = false;
  /// The answers of hosts that have just been probed with their checks, and are not asked again.
  std::map<std::string, ReportAnswer> answers = {};
};

/// Examines all hosts of the scope, runs their checks, and returns the rows of `herdc status`, sorted by
/// host.
std::vector<StatusRow> query_status(const Hosts& hosts, const StatusQuery& query = {});

/// Runs the deployed version of a job, on its host or its scheduler. The log of the answer is its output.
Answer run_deployed_job(const Hosts& hosts, const HostClient::JobRun& run);

}  // namespace herdc::deploy
