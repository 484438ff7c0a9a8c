#pragma once

#include "tools/deploy/planner/planner.h"

/// The parts of `plan_deployment`.
namespace herdc::deploy {

/// Something that `taker` needs on `taker_host`, and that the container of `giver` has on `host`: a port or a
/// volume of the same host, or the place of a single service.
struct Transfer {
  std::string host, giver, taker_host, taker;
  std::string resource;  ///< for display: "port 80/tcp"
};

/// A plan whose steps are not ordered yet, with its inputs.
struct Draft {
  const Scope& scope;
  const HostReports& reports;
  const Record& record;
  std::vector<Step> steps = {};
  Plan plan = {};
  std::vector<DataMove> moves = {};
  /// The volumes whose data this deployment or an earlier one takes to its new place, by their old host.
  std::map<std::string, Names> moved = {};
  std::vector<Transfer> successions = {};  ///< see `plan_successions`

  /// Returns a line of a host's report, as `HostReport::find` does. The host need not have reported.
  template <class Kind>
  const Kind* find(const std::string& host, std::string_view resource = {}) const {
    const auto report = reports.find(host);
    return report == reports.end() ? nullptr : report->second.find<Kind>(resource);
  }
  /// Returns whether undeclared services may be removed from a host.
  bool may_remove_from(const std::string& host) const;
  /// Returns whether a host reports that a service runs and is healthy.
  bool is_healthy(const std::string& host, const std::string& service) const;
  /// Returns whether a location of a pending `previous` block is known to hold valid data.
  bool is_filled(const model::DataLocation& location) const;
  /// Returns the hosts that are drained. The proxies remember those outside the scope.
  Names drained_hosts() const;
  /// Adds a refusal to the plan, unless it already has the same one.
  void refuse(Remark reason);

  /// The option that a refusal names besides --allow-data-change. A `declared_move` has only a `previous`.
  enum class Remedy { none, move, declared_move, restore };
  /// Refuses the deployment because of `problem`, unless each of `volumes` on `host` moves, or may change.
  /// `host` is empty for the data on a scheduler.
  void guard_data(const std::string& host, Names volumes, const std::string& problem,
                  Remedy remedy = Remedy::none);
};

/// Returns the hosts of the steps of one type and name.
template <class Type>
std::vector<std::string> hosts_with(const Draft& draft, const std::string& name) {
  std::vector<std::string> hosts;
  for (const auto& step : draft.steps) {
    if (step.is<Type>() && step.name() == name) hosts.push_back(step.host);
  }
  return hosts;
}

/// Returns the option that moves the data of a service. Members with a gate or a quorum cannot use `--move`.
inline Draft::Remedy remedy_for(const Deployment::Service& service) {
  return service.is_gated || service.is_ensemble ? Draft::Remedy::none : Draft::Remedy::move;
}

/// Adds the steps of one host: its files, its setup, its services and its agent.
void plan_host(const Deployment::Host& host, Draft& draft);

/// Adds the steps that empty a retired host.
void plan_retirement(const Deployment::Host& host, Draft& draft);

/// Adds the steps that switch the encryption on or off, or that repair it. Call it after those of the hosts.
void plan_encryption(Draft& draft);

/// Decides for each step that stops a routed service whether it needs a surge container, and can have one.
void choose_surges(Draft& draft);

/// Returns the steps that drain or undrain an agent and then wait for the apps, except those in `tolerated`.
/// Refuses the change if no selected host can run the launcher.
std::vector<Step> schedule_agent(const Deployment::Host& agent, HostState state, const Names& tolerated,
                                 Draft& draft);

/// Returns the reports of the apps on the scheduler of an agent, each with its declaration.
std::vector<std::pair<const WorkloadReport*, const Deployment::Workload*>> apps_for(
    const Deployment::Host& agent, const Draft& draft);

/// Adds the steps of all launchers. Refuses to take data away from its scheduler.
void plan_launchers(Draft& draft);

/// Refuses the steps of services that would lose a quorum or the connection between hosts.
void guard_services(Draft& draft);

/// Sorts the steps into stages. A removal that needs --prune becomes a note instead.
std::vector<Stage> order_steps(Draft& draft);

}  // namespace herdc::deploy
