#pragma once

#include "tools/deploy/planner/status.h"

/// Applies the rows of `herdc status` to a deployment. docs/concepts/checks.md has the rules.
namespace herdc::deploy {

/// Returns the services, jobs and apps that `scope` does not deploy on any host, but that depend on something
/// that it does deploy, directly or not.
Names dependents_of(const Scope& scope);

/// Something in a row that makes `herdc status` fail.
struct Problem {
  std::string host, service;  ///< as in the row
  std::string identity;       ///< tells the problems of a row apart, even if their messages change
  std::string message;
  bool is_warning = false;   ///< it does not fail the deployment
  bool may_recover = false;  ///< it can be a passing effect of a restart
  bool is_new = true;        ///< it was not there before the deployment
};

/// The problems that remain after a deployment. It has passed if all are warnings.
struct Judgement {
  std::vector<Problem> problems;

  bool has_passed() const;
  /// Returns whether a failure may still end by itself. An earlier one may, because its cause was repaired.
  bool may_improve() const;
};

/// Judges the rows about the selection of `scope` and about its dependents, and ignores all others. `before`
/// has the rows from before the first change.
Judgement judge(const Scope& scope, const std::vector<StatusRow>& before,
                const std::vector<StatusRow>& after);

/// Works like `judge` for a command that starts the deployed versions again, such as a reboot. Differences
/// from the source are ignored. The runs that jobs have lost are only warnings. So are earlier failures,
/// unless the command names their service.
Judgement judge_maintenance(const Scope& scope, const std::vector<StatusRow>& before,
                            std::vector<StatusRow> after);

}  // namespace herdc::deploy
