#pragma once

#include "tools/deploy/planner/report.h"
#include "tools/deploy/planner/scope.h"

namespace herdc::deploy {

/// The name of the row about a host itself.
inline constexpr const char* host_row = "(host)";

/// One row of `herdc status`. docs/reference/deployment.md describes the members.
struct StatusRow {
  std::string host, service, health;
  std::vector<std::string> drift = {};  ///< empty if it is up to date
  std::string version = {}, scheduler = {}, last_run = {}, next_run = {};
  std::string last_success = {}, restarts = {};
  bool is_job = false, is_healthy = false;
  std::vector<CheckReport> failed_checks = {};
  std::vector<UsageReport> usage = {};
  std::vector<CheckReport> unreferenced = {};  ///< the connections that the isolation has recorded
  std::vector<CheckReport> warnings = {};      ///< the checks that have passed with a message
  /// The name of the service, agent pool, app or job in the source, or `host_row`. Empty for anything that a
  /// deployment leaves alone, such as an undeclared container or the operating system.
  std::string declaration = {};
  bool needs_deployment = false;  ///< `drift` has more than manual steps

  std::string backup = {}, backup_role = {};  ///< see `Deployment::Service`
  std::string last_backup = {};               ///< the time that a job with the role "first" has printed

  bool is_fine() const { return is_healthy && drift.empty() && failed_checks.empty(); }
};

/// Returns the rows for the report of one host of `scope`.
std::vector<StatusRow> status_rows(const Scope& scope, const std::string& host, const HostReport& report);

}  // namespace herdc::deploy
