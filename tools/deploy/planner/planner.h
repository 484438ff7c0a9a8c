#pragma once

#include "tools/deploy/planner/findings.h"
#include "tools/deploy/planner/record.h"
#include "tools/deploy/planner/remark.h"
#include "tools/deploy/planner/report.h"
#include "tools/deploy/planner/scope.h"
#include "tools/deploy/planner/steps.h"

/// Decides what a deployment does. Nothing in this folder performs I/O.
namespace herdc::deploy {

/// The steps that must all finish before the next stage starts.
using Stage = std::vector<Step>;

/// What a command will do, in order, or why it must not.
struct Plan {
  std::vector<Stage> stages;
  Remarks refusals;                       ///< if there is one, no step may run
  Remarks notes;                          ///< manual steps
  std::vector<Finding> findings;          ///< of the checks of `herdc plan`; each error also has a refusal
  std::vector<std::string> outages = {};  ///< what will be unavailable, and why
  bool is_maintenance = false;            ///< its steps run the deployed scripts, and deliver nothing
  bool checks_routes = true;              ///< unset if routes may be down until a later step of another plan
  Placements leftovers = {};              ///< the undeclared containers that may exist before the first step
};

/// Plans the deployment of `scope`.
///
/// `reports` has an entry for each host of the scope, and for those of `excluded_jobs`,
/// `excluded_proxy_hosts` and `excluded_targets` that could be reached. `record` describes the earlier
/// deployments. Without a `target`, only the conflicts of services that leave a host are refused.
Plan plan_deployment(const Scope& scope, const HostReports& reports, const Record& record = {},
                     const Target* target = nullptr);

/// Returns the services, agent pools, apps and jobs that `scope` deploys to at least one host.
Names deployed_names(const Scope& scope);

/// Adds a refusal if one of the findings is an error, unless the plan already has one.
void refuse_errors(Plan& plan);

/// A change to the running cluster that leaves its definition as it is.
struct Maintenance {
  enum class Kind { restart, stop, start, drain, undrain, reboot, reinstall };

  /// Returns whether a change applies to the `only` of the scope, instead of to `hosts`.
  static bool is_of_services(Kind kind) {
    return kind == Kind::restart || kind == Kind::stop || kind == Kind::start;
  }

  Kind kind;
  Names hosts = {};
  Names tolerated = {};          ///< --allow-downtime
  bool upgrades = false;         ///< --upgrade
  std::string own_machine = {};  ///< "BOOT_ID HOSTNAME" of the machine that runs herdc
  bool skips_current = false;    ///< leaves out the hosts that have their current image
};

/// Plans a change from the `--status` reports of the hosts in `scope`. All other hosts count as down.
Plan plan_maintenance(const Scope& scope, const HostReports& reports, const Maintenance& change);

/// Returns the jobs that other services wait for, but whose host is outside the scope.
std::vector<const Deployment::Service*> excluded_jobs(const Scope& scope);

/// Steps that run at the same time. They have the same type. They also have the same name and different
/// hosts, unless they only start services; see concurrency.h.
using Batch = std::vector<Step*>;

/// Groups the unfinished steps of a stage. `is_stalled` means that the previous round finished none. Changes
/// of members and removals are held back until the updates of the stage are done or have stalled.
///
/// The leader of an ensemble can change at any time, so no order that is planned in advance is safe. The
/// gates enforce one instead: each round offers all steps, and the next one repeats those that were refused.
std::vector<Batch> next_round(Stage& stage, bool is_stalled);

/// Returns the steps of handovers to undo after a failure, as batches in that order. They lead back to an
/// earlier prefix of the plan, in which no route is held and no service is stopped. `broken` are services
/// that are to be rolled back although their steps are done. Returns none if a step that cannot be undone is
/// in the way.
std::vector<Batch> steps_to_undo(Plan& plan, const Names& broken);

/// Returns `record` with the containers and the data that the steps of `plan` can create. The hosts get it
/// before the first step.
Record prepare_record(Record record, const Scope& scope, const Plan& plan);

/// Returns `record` with the effect of the steps of `plan` that are done.
Record update_record(Record record, const Scope& scope, const Plan& plan);

}  // namespace herdc::deploy
