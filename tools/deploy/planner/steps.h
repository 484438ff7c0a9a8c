#pragma once

#include <variant>

#include "tools/deploy/planner/scope.h"

/// The steps of a plan, with one type for each kind of work. executor/rollout/steps.h runs them. Their
/// pointers refer to the cluster of the plan's scope, and are not null unless a comment says so.
namespace herdc::deploy {

/// Whether a host receives requests and tasks.
enum class HostState { serving, drained };

// --- Hosts ---

/// Makes this deployment the owner of a host.
struct TakeOver {};

/// Installs the generated files that a host needs, which are its release.
struct DeliverFiles {
  std::vector<std::string> in_sync = {};  ///< the services that already match the files
};

/// Runs prepare.sh of the host's group.
struct SetUpHost {};

/// Exchanges the public keys, sends all traffic through the tunnel, and drops cleartext. The hosts take each
/// part of it together.
struct Encrypt {};

/// Removes the tunnel in the reverse order.
struct Decrypt {};

/// Removes the retired hosts from the tunnel.
struct RevokeKeys {};

/// Makes a host pull images, or sends them to it.
struct DeliverImages {
  std::vector<const Deployment::Service*> services;  ///< those whose image the host lacks
  Names references = {};                             ///< of the images that it lacks
  Names awaiting_data = {};  ///< those of `services` whose volumes are in place only after later steps
  /// The `references` that each service needs. A service is left out if they are not all known.
  std::map<std::string, std::vector<std::string>> references_by_service = {};
};

/// Runs images/gc.sh.
struct RemoveOldImages {};

/// Removes the containers that services have replaced with --adopt.
struct RemoveAdopted {
  std::vector<std::string> containers;
};

/// Removes the deployment from a retired host.
struct Retire {};

// --- Services ---

/// How long an update waits for its container to become healthy; see trials.h.
enum class HealthWait {
  full,     ///< until the time limit, and then it rolls back
  brief,    ///< for a few seconds, and then it leaves the container on trial
  none,     ///< it leaves the container on trial at once
  resumed,  ///< like `full`, for a container that is on trial
};

/// A job without a schedule that has to run again if the data loses its effects; see migrations.h.
struct Migration {
  const Deployment::Service* job;
  std::string last_success;  ///< as its host reports it; empty if there is none
};

/// Runs the script of a service, a proxy or a job, and waits until it is healthy.
struct UpdateService {
  const Deployment::Service* service;
  bool keeps_version = false;  ///< it runs the deployed script instead of the new one, as a restart does
  bool stops = false;          ///< it stops a container, so the host is drained from the proxies first
  bool surges = false;         ///< a temporary container of the new version takes the requests meanwhile
  bool is_urgent = false;      ///< the service is already down or unhealthy on this host
  bool lacks_quorum = false;   ///< it may stay unhealthy until the members on later hosts are repaired
  bool is_parallel = false;    ///< it disturbs no running container, so all hosts can run it at once
  bool is_last = false;        ///< it follows the other hosts, as the replacement of a leader does
  bool was_running =
      false;  ///< in a handover: undoing it restores the previous version instead of stopping it
  bool precedes_targets = false;       ///< of a proxy: some routes cannot work until a later step
  std::string last_success = {};       ///< of a job, on its previous host
  bool adopts = false;                 ///< it replaces one of several containers of a Compose project
  HealthWait wait = HealthWait::full;  ///< set by the executor
  bool has_promoted = false;           ///< set by the executor: the temporary container is the service's now

  std::vector<Migration> migrations = {};  ///< those that become pending, because it starts without its data
};

/// Waits until the deployed version of a service is healthy.
struct AwaitService {
  const Deployment::Service* service;
};

/// Stops a service until it is started on request.
struct KeepStopped {
  const Deployment::Service* service;
};

/// Changes the members of an ensemble.
struct ChangeMembers {
  const Deployment::Service* service;
};

/// Removes a service from a host, and keeps its data.
struct RemoveService {
  std::string name;
  const Deployment::Service* declared;  ///< null unless the source still has it on other hosts
  bool follows_data = false;            ///< its data has moved, so this needs no --prune
};

// --- Data ---

/// The volumes that change their host or their paths at the same time, because services share them.
struct DataMove {
  struct Volume {
    std::string name;                              ///< of an anonymous volume, its `target`
    const Deployment::Service* service = nullptr;  ///< one that writes to it; null in a `FenceData`
    std::string target = {};                       ///< the path in that container
    std::string storage = {};                      ///< empty if the new host has yet to name it
    /// What the old host reports. `old_storage` is empty if there is no old copy.
    std::string old_name = {}, old_service = {}, old_storage = {};
    const Deployment::Service* restorer = nullptr;  ///< the job that fills it; null if it is copied
  };

  /// A running service whose /etc/hosts must follow the move.
  struct Client {
    std::string name;
    /// "NAME:ADDRESS" for each host of each moved service, or "NAME:" if that leads to a container.
    std::vector<std::string> entries = {};
  };

  std::string from;  ///< the host of the containers to stop; empty if there are none
  std::string to;
  std::vector<Volume> volumes = {};
  std::vector<std::string> stopped = {};                  ///< those that use them on `from`, in start order
  std::vector<const Deployment::Service*> services = {};  ///< those that use them on `to`, in start order
  Names lost_hosts = {};      ///< those that do not know yet that their copies are outdated
  bool is_committed = false;  ///< an interrupted deployment has already marked the old copy
  std::map<std::string, std::vector<Client>> clients = {};  ///< by their host
  std::vector<Migration> migrations = {};                   ///< those that a restore may make pending

  bool is_restore() const;
  bool has_old_copy() const;
  /// Returns the directories and Docker volumes that nothing may use on `from` during the switch.
  Names frozen_storage() const;
};

/// Makes the first copy while the services run, and has the user confirm the backups to restore.
struct PrepareMove {
  DataMove move;
};

/// Stops the services, makes the new copy the valid one, and points their clients at it. Starts them again on
/// the old copy if that fails.
struct SwitchData {
  DataMove move;
};

/// Stops the users of a volume on a host that was lost during its restore, and marks their copy as old.
struct FenceData {
  DataMove move;  ///< has no volume if the host has no such container
  std::string service;
  std::string restored_storage;
};

/// Deletes the data that a move or a restore has left behind.
struct DeleteCopy {
  std::string storage;
  bool makes_room = false;  ///< this deployment puts other data there
};

// --- Proxies ---

/// Enables the servers that an interrupted deployment has left drained.
struct RestoreServers {};

/// Gives a running proxy its new password for Marathon before its update, so that it keeps finding the tasks.
struct GiveLogin {
  const Deployment::Service* proxy;
};

/// Gives a proxy the list of the drained hosts.
struct ExcludeHosts {
  const Deployment::Service* proxy;
  Names hosts;
};

// --- Handovers ---

/// Stops a service that is removed later, because another one takes its port, its volume or its place.
struct StopService {
  std::string name;
  bool was_running = true;  ///< otherwise, the step only keeps Docker from starting it
};

/// Makes a proxy answer some requests with status 503.
struct HoldRoutes {
  std::string proxy;
  Names patterns = {};
  bool is_first = false;  ///< the proxy held nothing before
};

/// Checks the routes that have moved, ends all holds, and waits for the connections from before the reload.
struct ConfirmRoutes {
  const Deployment::Service* proxy;
  Names backends = {};
  Names held = {};  ///< the patterns whose holds it ends
};

/// The part that a step has in the handovers of a plan; see handovers.h.
enum class HandoverRole {
  none,
  party,        ///< it may be undone only after the later parties
  provisional,  ///< a party that is undone if a step fails before the last provisional one is done
};

// --- Agents and schedulers ---

/// Runs provision.sh of the agent's pool.
struct ProvisionAgent {
  std::string pool;
  bool is_waiting = false;  ///< set by the executor if a manual step has kept the change from the agent
};

/// Removes the secrets of former apps and jobs from an agent.
struct PruneAgent {
  std::string pool;
};

/// Adds and updates apps and jobs.
struct Launch {
  const Deployment::Launcher* launcher;
  std::vector<std::string> restarts = {};  ///< the apps that must restart even if they are up to date
};

/// Removes apps and jobs.
struct StopWorkloads {
  const Deployment::Launcher* launcher;
  std::vector<std::string> ids = {};
  bool prunes = false;  ///< `ids` are all those that are no longer declared
};

/// Makes a scheduler replace the tasks of an app.
struct RestartApp {
  const Deployment::Launcher* launcher;
  std::string app;
};

/// Moves the tasks away from an agent, or lets it receive tasks again.
struct MarkAgent {
  const Deployment::Launcher* launcher;
  std::string agent;
  HostState state;
};

/// Waits until apps are healthy.
struct AwaitApps {
  const Deployment::Launcher* launcher;
  std::vector<std::string> apps = {};
};

// --- Maintenance ---

/// Records on a host whether it is drained.
struct MarkHost {
  HostState state;
};

/// Reboots a host, and waits for it.
struct Reboot {
  bool upgrades = false;  ///< the packages, first
};

/// Downloads the host's image from a boot server.
struct FetchOs {
  const Deployment::OperatingSystem* os;
};

/// Replaces the operating system of a host.
struct Reinstall {};

/// Deploys everything to a host that has been reinstalled.
struct Redeploy {};

/// The steps of one stage run in the order of this list.
using Work = std::variant<TakeOver, DeliverFiles, SetUpHost, Encrypt, Decrypt, DeliverImages, RestoreServers,
                          UpdateService, AwaitService, ChangeMembers, RemoveService, ProvisionAgent, Launch,
                          StopWorkloads, PruneAgent, RemoveAdopted, RemoveOldImages, MarkHost, ExcludeHosts,
                          RestartApp, MarkAgent, AwaitApps, Reboot, FetchOs, Reinstall, Redeploy, Retire,
                          StopService, HoldRoutes, ConfirmRoutes, KeepStopped, PrepareMove, SwitchData,
                          FenceData, DeleteCopy, RevokeKeys, GiveLogin>;

/// Some work on one host.
struct Step {
  Work work;
  std::string host;
  std::string action;                     ///< for display: "replace"
  std::vector<std::string> details = {};  ///< for display: "memory: 64m -> 128m"
  bool is_implied = false;                ///< it belongs to another step, so the plan does not list it
  bool is_done = false;                   ///< set by the executor
  HandoverRole handover = HandoverRole::none;
  /// Set by the executor if an update or a launch is not done, but its new version may have taken effect.
  bool is_partly_done = false;

  /// Returns whether the work has one of these types.
  template <class... Types>
  bool is() const {
    return (std::holds_alternative<Types>(work) || ...);
  }

  /// Returns the work, or null if it has another type.
  template <class Type>
  const Type* as() const {
    return std::get_if<Type>(&work);
  }
  template <class Type>
  Type* as() {
    return std::get_if<Type>(&work);
  }

  /// Returns the name of the service, the agent pool or the scheduler, or "" for work on the host itself.
  std::string name() const;
  /// Returns the launcher that does the work, or null if it is not about a scheduler.
  const Deployment::Launcher* launcher() const;
  /// Returns the service whose running container the step stops, or null.
  const Deployment::Service* stopped_service() const;
};

/// Combines lambdas into a visitor of `Work`.
template <class... Lambdas>
struct Overloaded : Lambdas... {
  using Lambdas::operator()...;
};
template <class... Lambdas>
Overloaded(Lambdas...) -> Overloaded<Lambdas...>;

}  // namespace herdc::deploy
