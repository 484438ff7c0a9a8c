#pragma once

#include "compiler/deploy/planner/planner.h"

/// The parts of `plan_deployment`.
namespace herdc::deploy {

/// A plan whose steps are not ordered yet, with its inputs.
struct Draft {
  const Scope& scope;
  const HostReports& reports;
  const Record& record;
  std::vector<Step> steps = {};
  Plan plan = {};

  /// Returns a line of a host's report, as `HostReport::find` does. The host need not have reported.
  const Report* find(const std::string& host, Report::Kind kind, std::string_view resource = {}) const;
  /// Refuses the deployment because of `problem`, unless the user has allowed a change of all `volumes`.
  void guard_data(const Names& volumes, const std::string& problem);
};

/// Adds the steps of one host: its files, its setup, its services and its agent.
void plan_host(const Deployment::Host& host, Draft& draft);

/// Adds the steps of all launchers.
void plan_launchers(Draft& draft);

}  // namespace herdc::deploy
