#pragma once

#include <span>

#include "compiler/backend/api/deployment.h"
#include "compiler/support/base/result.h"

namespace herdc::deploy {

using backend::Deployment;
using Names = Deployment::Names;

/// The safeguards that the user has turned off. Each member names what it applies to.
struct Overrides {
  std::set<std::pair<std::string, std::string>> empty_volumes = {};   ///< --init-volume: hosts and volumes
  Names changeable_volumes = {};                                      ///< --allow-data-change
  Names skipped_gates = {};                                           ///< --skip-gate
  Names skipped_route_checks = {};                                    ///< --skip-route-check
  Names started_services = {};                                        ///< --start
  Names discarded_containers = {};                                    ///< --discard-changes
  Names adopting_services = {};                                       ///< --adopt
  Names broken_locks = {};                                            ///< --break-lock
  std::set<std::pair<std::string, std::string>> skipped_checks = {};  ///< --skip-check: names and codes

  /// Returns whether a check of `herdc plan` is skipped for one of `subjects`; see `model::subjects_of`.
  bool skips_check(const diagnostics::Code& code, const std::vector<std::string>& subjects) const;
};

/// The part of a cluster that one command covers, and what the user has permitted there.
struct Scope {
  const Deployment& cluster;
  Names hosts;         ///< see `select_hosts`
  Names only = {};     ///< --only; empty selects everything
  bool prune = false;  ///< --prune
  Overrides overrides = {};
  Names take_over = {};         ///< the hosts of --take-over
  Names moved_volumes = {};     ///< --move
  Names restored_volumes = {};  ///< --restore
  Names deleted_copies = {};    ///< --delete-old-copy
  Names absent = {};  ///< the selected hosts that have left `hosts`, because they are down or fully retired
  Names unretired = {};  ///< the retired hosts in `absent` that did not answer, unless their data is restored
  Names locked = {};     ///< the hosts that the command has locked, if that has a wider scope than this one
  Names without_secrets = {};      ///< the hosts to which a dry run sends placeholders instead of the secrets
  Deployment::Intent intent = {};  ///< see `pending_intent`
  /// The addresses that each host has reported, for the isolation. The hosts remember those that are missing.
  std::map<std::string, Names> reported_addresses = {};

  /// Returns whether --skip-check or a pending suppression turns off the hosts' counterpart of a plan check.
  bool waives(const diagnostics::Code& code, const std::vector<std::string>& subjects) const;
  /// Returns whether --restore or a pending `previous` block asks for the restore of a volume.
  bool may_restore(const std::string& volume) const;
  /// Returns the locations that the pending `previous` blocks with `action` name.
  model::DataLocations previous_locations(model::Relocation::Action action) const;

  /// Returns a service that the cluster is known to have, such as the proxy of a route.
  const Deployment::Service& service(const std::string& name) const;
  /// Returns whether `names` has a service, or the one of which it is a replica. It need not be declared.
  bool is_among(const std::string& service, const Names& names) const;
  /// Returns whether a deployment should empty a retired host, but cannot.
  bool misses_retirement() const { return only.empty() && !unretired.empty(); }
  /// Returns the services, agent pools, apps and jobs of the selected hosts that a deployment skips because
  /// of a missing pin.
  Names skipped_without_pins() const;
  /// Returns whether a deployment skips something for a missing pin, although the source does not allow that.
  bool misses_pins() const { return cluster.requires_missing_pin && !skipped_without_pins().empty(); }
  /// Returns whether this is a step of another command, as the deployment after a reinstallation is.
  bool is_nested() const { return !locked.empty(); }
  /// Returns whether some hosts are left out.
  bool is_limited() const;
  /// Returns whether a service, job, agent pool or app is deployed. `only` implies replicas, and the jobs
  /// that must run first.
  bool includes(const std::string& name) const;
  /// Returns whether all apps and jobs of a launcher are deployed. Only then does it look for undeclared
  /// ones.
  bool includes_all(const Deployment::Launcher& launcher) const;
  /// Returns the included apps and jobs of a launcher.
  std::vector<std::string> workloads_of(const Deployment::Launcher& launcher) const;
  /// Returns the host that runs a launcher, or "" if it does not run. One without workloads may have some to
  /// remove.
  std::string host_of(const Deployment::Launcher& launcher) const;
  /// Returns whether a service or an app behind a backend of a proxy is deployed.
  bool deploys_route(const std::string& proxy, const std::string& backend) const;
  /// Returns the included services of a host, in start order.
  std::vector<const Deployment::Service*> services_on(const std::string& host) const;
  /// Returns the secrets that are installed on an agent.
  std::vector<const Deployment::AgentSecrets*> agent_secrets_on(const Deployment::Host& host) const;
};

/// Returns the mounts of a service on a host, or none if it does not run there.
std::span<const Deployment::Mount> mounts_on(const Deployment::Service& service, const std::string& host);

/// Returns whether `service` is the one that holds the virtual IP address of a proxy.
bool holds_address(const Deployment& cluster, const Deployment::Service& service);

/// Returns the services and jobs that must not be deployed until the job `name` has succeeded.
Names waiting_for(const Deployment& cluster, const std::string& name);

/// Returns `names` and all services and jobs that start before them.
Names with_dependencies(const Deployment& cluster, Names names);

/// Returns the sentence with which a refusal offers the restore of a host's data, or "" if the cluster has no
/// job that could do that.
std::string offer_restore(const Deployment& cluster, const std::string& host);

/// Returns the names of the hosts that `patterns` select, or of all hosts if there are no patterns. A
/// scheduler whose launcher runs on the deploying machine counts as a host.
///
/// A pattern is `all`, a group, a host, the first label of a host, a glob or `~REGEX`, with an optional
/// `[INDEX]` or `[FIRST:LAST]`. `!` before it excludes, `&` intersects, and `:` separates several. Fails for
/// an unknown name, or if no host remains. Source: ansible-core 2.14, "Patterns: targeting hosts and groups".
Result<Names> select_hosts(const Deployment& cluster, const std::vector<std::string>& patterns);

}  // namespace herdc::deploy
