#pragma once

#include "tools/deploy/executor/answers.h"
#include "tools/deploy/executor/hosts.h"
#include "tools/deploy/planner/history.h"
#include "tools/deploy/planner/steps.h"

namespace herdc::deploy {

/// The operations of one host, which runtime/deploy/main.sh implements. No other code knows their
/// names and the order of their arguments. Each method sends one command, and waits for its answer.
class HostClient {
 public:
  using Service = Deployment::Service;
  using Launcher = Deployment::Launcher;

  HostClient(const Hosts& hosts, const std::string& name) : hosts_(hosts), host_(hosts[name]) {}

  const std::string& name() const { return host_.name; }
  /// Returns a client whose commands continue until more than `interrupts` have arrived in all.
  HostClient tolerating(int interrupts) const;
  /// Receives each line of a script's log as it is written.
  using LogHandler = std::function<void(std::string_view line)>;

  /// Returns a client that passes further options to the scripts of services and jobs.
  HostClient with_options(Words options) const;

  // --- Ownership and the lock ---

  IdentityAnswer identify() const;
  Answer take_over() const;

  struct Locking {
    std::string breakable = {};  ///< the token of a lock that may be taken over
  };
  Answer lock(const Locking& locking) const;
  /// Keeps the lock from expiring, without waiting for a running step.
  Answer renew_lock() const;

  /// What a host stores when it is unlocked.
  struct Records {
    std::string record = {};  ///< the deployment record; if empty, the host keeps its own
    std::optional<HistoryEntry> entry = {};
    std::string builds = {};    ///< the lines of the signed builds to add
    std::string revision = {};  ///< see revisions.h
  };
  Answer unlock(const Records& records) const;

  // --- The deployment record and the history ---

  TextAnswer read_record() const;
  Answer store_record(const std::string& record) const;
  /// Selects each "SERVICE:STORAGE" for which the host has never created a container with that storage.
  NamesAnswer find_unstarted(const Names& mounts) const;
  /// Reads a line "SERVICE VOLUME STORAGE" for each storage that a service has written to on the host.
  TextAnswer read_volumes() const;
  TextAnswer read_revision() const;
  Answer store_revision(const std::string& revision) const;
  TextAnswer read_history() const;
  Answer append_to_history(const HistoryEntry& entry) const;
  TextAnswer read_signed_builds() const;

  // --- Examining ---

  enum class ProbeMode {
    plan,
    plan_and_checks,
    status,  ///< sends no secrets
    checks,  ///< like `status`, and runs the checks of outcomes
  };
  /// Examines everything that the scope has on the host. Takes the lock first if `locking` is set.
  ReportAnswer probe(ProbeMode mode, const std::optional<Locking>& locking = {}) const;
  /// Reports the containers and their volumes, but no service.
  ReportAnswer list_containers() const;
  /// Examines only these services or jobs.
  ReportAnswer probe_services(const Names& names) const;
  /// Reports only the apps and jobs of a launcher.
  ReportAnswer probe_launcher(const Launcher& launcher) const;
  /// Reports the CPU, memory and disk use.
  ReportAnswer measure() const;
  /// Selects the secrets of which a service on the host has a copy.
  NamesAnswer find_secrets(const Names& names) const;
  /// Selects the `copies` that exist, and have another value than this deployment. Sends no value.
  CopiesAnswer find_outdated(const std::vector<SecretCopy>& copies) const;
  /// Selects the directories and Docker volumes that hold valid data, even if no container mounts them.
  NamesAnswer find_filled(const Names& storage) const;
  /// Selects each "ADDRESS:PORT" that accepts a TCP connection from the host.
  NamesAnswer connect(const Names& endpoints) const;

  // --- Files and packages ---

  /// Installs the release. The services `in_sync` already match it.
  Answer deliver(const Words& in_sync) const;
  Answer set_up() const;
  /// Runs only the part of the setup that installs Docker, without the lock and a release.
  Answer install_docker() const;
  Answer provision_agent() const;
  Answer prune_agent() const;
  Answer retire() const;

  // --- The tunnel; see runtime/deploy/encryption.sh ---

  /// Returns the public key that the peers should have, or "" if the host has no tunnel.
  TextAnswer read_public_key() const;
  /// Makes the hosts in `keys`, which maps their names to their public keys, the only peers. One with an
  /// empty key stays as it is.
  Answer set_peers(const std::map<std::string, std::string>& keys) const;
  Answer await_handshakes(const Names& peers) const;
  Answer route_peers() const;
  Answer drop_cleartext() const;
  Answer accept_cleartext() const;
  Answer unroute_peers() const;
  Answer delete_tunnel() const;

  // --- Images ---

  PullAnswer pull(const DeliverImages& delivery) const;
  /// Counts how many of `layers`, from the bottom up, an image on the host starts with.
  LayersAnswer count_layers(const Words& layers) const;
  Answer load_image(ByteStream archive) const;
  /// Enclose a build in the host's engine, without the lock. Its images are on the disk after end_build. If
  /// the host reboots before that, it removes them.
  Answer begin_build() const;
  Answer end_build() const;
  /// Selects the images that the host claims to have.
  NamesAnswer find_images(const Names& ids) const;
  /// Writes the archive of an image to `base64`, in that encoding.
  Answer save_image(const std::string& id, std::ostream& base64) const;
  Answer remove_old_images() const;

  // --- Services ---

  /// The script of a service.
  struct Script {
    const Service& service;
    bool is_deployed = false;  ///< the one that last deployed it, instead of the one in the new release
  };
  struct Surge {
    bool is_kept = false;  ///< the surge container continues to run after the update
  };
  /// Brings a service up to date with a script, and waits until it is healthy.
  ServiceAnswer update(const Script& script, Surge surge, HealthWait wait = HealthWait::full) const;
  /// Deploys the version that the last `update` has replaced.
  Answer revert(const Service& service) const;
  ServiceAnswer start_surge(const Script& script) const;
  Answer end_surge(const Script& script) const;
  ServiceAnswer service_status(const Script& script) const;
  /// Reports the deployed version of a service, without the lock.
  ServiceAnswer member_status(const Service& service) const;
  Answer change_members(const Service& service) const;
  /// Stops a service until its script is run with --start.
  Answer keep_stopped(const Service& service) const;
  /// Stops a service that is no longer declared here, so that `start_stopped` can start it again.
  Answer stop_service(const std::string& service) const;
  Answer start_stopped(const std::string& service) const;
  /// Stops a service that this deployment has started, and keeps it from starting at boot.
  Answer withdraw(const Service& service) const;
  Answer remove_service(const std::string& service) const;

  enum class AdoptionEnd {
    commit,
    commit_if_complete,  ///< only if each adopted container has its successor
    restore,
  };
  Answer end_adoptions(AdoptionEnd end) const;
  Answer prune_adopted(const Words& containers) const;

  // --- Moving data; see runtime/deploy/moves.sh ---

  /// Creates a volume that no service may use yet, and returns its storage. The directories that it creates
  /// above the `hidden` storage are private.
  TextAnswer receive(const DataMove::Volume& volume, const Names& hidden) const;
  /// Each prepares a host for `copy_from`: the old one, which also measures the volume, and the new one.
  OfferAnswer offer_volume(const std::string& storage) const;
  Answer expect_volume(const std::string& storage, const OfferAnswer& offer) const;
  enum class Pass { first, last, repair, verify };
  /// Relays one pass from `source` to this host. The answer is waiting if the first pass has missed files, or
  /// the verification finds differences.
  TransferAnswer copy_from(const HostClient& source, const DataMove::Volume& volume, Pass pass) const;
  Answer freeze(const DataMove& move) const;
  Answer seal_volumes(const DataMove& move) const;
  /// Fails if a volume has no data after its restore job. Otherwise, a note gives its files and bytes.
  Answer require_restored(const std::string& storage) const;
  /// Makes a job without a schedule pending if it has succeeded at or after a time, in seconds since 1970.
  Answer forget_runs(const Service& job, std::int64_t since) const;
  Answer leave_volumes(const DataMove& move) const;
  Answer thaw_volumes(const DataMove& move) const;
  /// Starts a container that no client can reach. It runs until `end_surge` stops it or `discard_test` kills
  /// it.
  Answer test_service(const Service& service) const;
  Answer discard_test(const Service& service) const;
  Answer open_volumes(const DataMove& move) const;
  /// Points the clients of a move on this host at the new host.
  Answer follow(const DataMove& move) const;
  Answer forget_lost_host(const std::string& host, const std::string& storage) const;
  Answer delete_copy(const std::string& storage) const;

  // --- Proxies ---

  RoutesAnswer routes(const std::string& proxy) const;
  /// Works like `routes`, after waiting a limited time until a server of each of `backends` passes a new
  /// check.
  RoutesAnswer await_routes(const std::string& proxy, const Names& backends) const;
  /// Waits a limited time for the first certificates.
  Answer await_certificates(const Service& proxy) const;

  struct Server {
    std::string name;      ///< "PROXY/BACKEND/HOST"
    Words endpoints = {};  ///< of the surge container that takes its requests
  };
  struct Draining {
    std::vector<Server> servers = {};
    Words peers = {};         ///< the hosts whose servers must be up
    Names next_proxies = {};  ///< the proxies whose next configuration is sent
  };
  Answer drain(const Draining& draining) const;

  /// What has happened to the drained servers. Unless they are `untouched`, their health checks start again.
  enum class Servers { untouched, updated, failed };
  struct Resumption {
    Servers servers = Servers::untouched;
    bool awaits_checks = false;
  };
  /// Enables the drained servers again.
  ResumeAnswer resume(const Resumption& resumption) const;
  /// Returns `servers` to the port and the check of the running configuration.
  Answer restore_routes(const Words& servers) const;
  /// Waits until no route of `proxies` needs the servers that it had before the last reload.
  Answer hand_over(const Words& proxies) const;
  /// Makes a proxy answer the requests that match `patterns` with status 503, until `end_holds`.
  Answer hold(const std::string& proxy, const Names& patterns) const;
  Answer end_holds(const std::string& proxy) const;
  /// Waits a limited time for the connections from before the last reload.
  Answer await_reload(const std::string& proxy) const;
  /// Makes a running proxy use the new value of its `marathon_login` until its next reload.
  Answer give_login(const Service& proxy) const;
  /// Makes `drained` the drained hosts of a proxy.
  Answer exclude(const Service& proxy, const Names& drained) const;

  // --- Launchers and jobs ---

  /// Adds and updates the apps and jobs of the scope, and reports those that have succeeded.
  ReportAnswer launch(const Launcher& launcher, const Words& restarted_apps, const LogHandler& on_log) const;
  Answer remove_workloads(const Launcher& launcher, const Words& ids, const LogHandler& on_log) const;
  Answer prune_workloads(const Launcher& launcher, const LogHandler& on_log) const;
  /// Prepares the host to report on a scheduler, without running its launcher.
  Answer enable_launcher(const Launcher& launcher) const;

  /// These need neither a release nor secrets. The log of their answer is the output of the script.
  Answer restart_app(const Launcher& launcher, const std::string& app) const;
  Answer mark_agent(const Launcher& launcher, const std::string& agent, HostState state) const;
  struct JobRun {
    std::string name;
    Words arguments = {};
    bool is_dry_run = false;
  };
  /// Runs the deployed version of a job of this host.
  Answer run_job(const JobRun& run) const;
  /// Runs the deployed version of a job on a scheduler.
  Answer run_job(const Launcher& launcher, const JobRun& run) const;

  // --- Alerts ---

  /// Runs the command of the cluster's alerts. The answer is waiting if the notifier is not running here.
  Answer notify(const Words& arguments) const;
  /// Adds a test alert to the host's report, and waits for its message. The log describes each receiver.
  Answer test_alerts(std::chrono::seconds limit) const;

  // --- Maintenance ---

  /// Records whether the host is drained. If that `is_temporary`, it lasts only until the end of the command,
  /// and does not suppress the host's alerts.
  Answer mark(HostState state, bool is_temporary) const;
  Answer reboot(const Reboot& reboot) const;
  enum class System { same, reinstalled };
  /// Takes the lock again. The answer is waiting until the host has booted that system.
  Answer confirm_boot(System system) const;
  /// Reports the reasons against a reinstallation.
  ReportAnswer check_reinstallation() const;
  Answer reinstall() const;
  /// Reads the checksums of an image that this boot server has published.
  TextAnswer read_os_checksums(const Deployment::OperatingSystem& os) const;
  struct Download {
    std::string url, checksums;
  };
  Answer fetch_os(const Download& download) const;

 private:
  /// Selects the time in which a host must answer.
  enum class Duration {
    hint,     ///< the answer is optional, and a rollback may be waiting for it
    query,    ///< the operation waits for nothing
    locking,  ///< it waits only for the lock
    change,
    job,
    transfer,  ///< of a volume, which may have any size
  };
  std::chrono::seconds time_limit(Duration duration) const;
  remote::Command limited(Duration duration, remote::Command command) const;

  /// Runs a command on the host, or else on this machine. Passes its log to `on_log` too, if that is set.
  Result<platform::ProgramResult> send(remote::Command command, const LogHandler& on_log,
                                       bool is_local = false) const;
  /// Runs an operation that prints a report.
  ReportAnswer call(Duration duration, remote::Command command) const;
  /// Runs an operation that prints a file.
  TextAnswer read(remote::Command command, Duration duration = Duration::query) const;
  /// Runs an operation whose first argument is the release.
  ReportAnswer in_release(const std::string& operation, const Words& arguments,
                          remote::Files files = {}) const;
  /// Runs `probe` without the lock and without secrets.
  ReportAnswer run_probe(const Words& entries) const;
  Words probe_entries(ProbeMode mode) const;
  Words status_entries(const Names& services) const;
  Words update_options(const Service& service) const;
  ServiceAnswer run_script(const Script& script, const Words& options, remote::Files secrets = {}) const;
  remote::Files secrets_for(const Script& script) const;
  /// Runs a launcher on this machine, or else in the release on its host. The latter requires the lock.
  ReportAnswer call_launcher(const Launcher& launcher, const Words& arguments, remote::Files secrets,
                             const LogHandler& on_log) const;
  ReportAnswer change_workloads(const Launcher& launcher, const Words& options,
                                const LogHandler& on_log) const;
  Answer run_sent_launcher(const Launcher& launcher, const Words& arguments) const;
  remote::Files installer_files() const;

  const Hosts& hosts_;
  const Deployment::Host& host_;
  int tolerated_interrupts_ = 0;
  Words script_options_;
};

/// Calls `operation` for each host, on as many at once as the settings allow. Returns the answers by host.
template <class Operation>
auto on_each(const Hosts& hosts, const Names& names, const Operation& operation) {
  const Words list(names.begin(), names.end());
  std::map<std::string, std::invoke_result_t<Operation, const HostClient&>> answers;
  for (const auto& name : list) answers[name] = {};  // so that the threads do not insert
  platform::for_each_concurrently(list.size(), hosts.settings.parallel, [&](std::size_t i) {
    answers.at(list[i]) = std::invoke(operation, HostClient(hosts, list[i]));
  });
  return answers;
}

}  // namespace herdc::deploy
