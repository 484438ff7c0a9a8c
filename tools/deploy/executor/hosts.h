#pragma once

#include "tools/deploy/executor/events.h"
#include "tools/deploy/planner/planner.h"
#include "tools/secrets/secrets.h"
#include "tools/ssh/transport.h"

/// The connections to the hosts of a command.
namespace herdc::deploy {

using Words = std::vector<std::string>;

/// Concatenates lists of words.
Words concat(std::initializer_list<Words> lists);

/// The options of a command that apply to all of its operations.
struct Settings {
  std::size_t parallel = 32;  ///< the number of hosts that are contacted at once
  int wait_seconds = 120;     ///< the time that a service may take to become healthy
  std::string restart_id =
      {};  ///< of `herdc restart`; with it, a repeated step restarts its container only once
  std::map<std::string, Words> service_options = {};    ///< by service
  std::map<std::string, Words> provision_options = {};  ///< by host
  std::map<std::string, Words> launch_options = {};     ///< by engine
  std::optional<int> launch_wait_seconds = {};          ///< overrides the launchers' own time limits
  std::optional<int> timeout_seconds = {};              ///< overrides the deadline of every answer
  EventSink on_wait = [](const Event&) {};              ///< receives the events of each `Wait` for a host
};

/// The host script and the runtime, below tree/.
using HostScript = std::shared_ptr<const remote::SharedFiles>;

/// Compresses those files of `tree`, or returns `earlier` if that has the same ones.
HostScript pack_host_script(const artifact::Tree& tree, const HostScript& earlier = nullptr);

/// The hosts of one command, and the files and secrets that each may receive. `HostClient` calls their
/// operations. Several threads may use it at once.
class Hosts {
 public:
  /// `script` is the result of `pack_host_script(tree)`, if the caller has it.
  Hosts(const Scope& scope, const artifact::Tree& tree, const Settings& settings,
        remote::Transport& transport, remote::Secrets secrets = {}, HostScript script = nullptr);

  /// Continues the deployment of `other`, under its lock, for another scope of the same cluster.
  Hosts(const Hosts& other, const Scope& scope);

  const Scope& scope;
  const Settings& settings;
  /// Describes this process in JSON, as the OWNER of the operations that take the lock.
  const std::string lock_owner;

  /// Returns a host of the cluster, or a local one without a group for a launcher that runs on this machine.
  const Deployment::Host& operator[](const std::string& name) const { return hosts_.at(name); }
  /// Returns whether `name` is a host of the cluster, which may be an agent, and not such a local one.
  bool is_machine(const std::string& name) const { return !hosts_.at(name).group.empty(); }
  /// Returns all hosts of the cluster, also those outside the scope.
  Names machines() const;

  /// Returns whether a host may store the sources and the history. Agents run other people's tasks.
  bool keeps_records(const std::string& name) const {
    return hosts_.contains(name) && is_machine(name) && !hosts_.at(name).is_agent &&
           !hosts_.at(name).is_retired;
  }

  /// Runs the host script. The words of `command` are an operation and its arguments.
  Result<platform::ProgramResult> run(const std::string& host, remote::Command command) const;
  /// Runs a script on this machine, for a launcher that needs no host.
  Result<platform::ProgramResult> run_locally(const std::string& host, remote::Command command) const;

  /// Returns a Bash command that connects its standard streams to the Docker engine of a host.
  std::string engine_tunnel(const std::string& host) const {
    return transport_.shell_command(hosts_.at(host), {"docker", "system", "dial-stdio"});
  }

  /// Returns a Bash command that runs an operation of the host script in the delivered release, with the
  /// standard streams of its caller.
  std::string stream_command(const std::string& host, const Words& operation) const;

  /// Returns what the deployment claims on a host, for `identify` and `take_over`.
  Words claims(const std::string& host) const;
  /// Returns the name of a host's release.
  std::string release(const std::string& host) const;
  /// Returns that release, below `tree/`.
  remote::Files release_files(const std::string& host) const;
  /// Returns generated files, with `prefix` before their paths.
  remote::Files generated(const Names& paths, const std::string& prefix = "") const;
  /// Returns the values of secrets for a host, below `secrets/`. See `Scope::without_secrets`.
  remote::Files secret_files(const std::string& host, const Names& names) const;
  /// Returns the SHA-256 digest of `salt` followed by the value of a secret.
  std::string digest_secret(const std::string& salt, const std::string& name) const;
  /// Returns the SHA256SUMS of generated files.
  std::string checksums(const Names& paths) const;
  /// Returns the files of a launcher that runs on this machine.
  remote::Files local_files(const Deployment::Launcher& launcher) const;
  /// Replaces each line of a secret that is long enough not to occur by chance, as runtime/common/capture.sh
  /// does on a host.
  std::string redact(std::string text) const;

  /// Returns "--take-over" if the user has passed it for this host, and otherwise nothing.
  Words take_over_option(const std::string& host) const;
  /// Returns the option that bypasses the gate of a service if the user has passed it, and otherwise nothing.
  Words gate_option(const std::string& service) const;
  /// Returns the options of core/SERVICE.sh for the overrides that apply to it. It need not be declared.
  Words service_options(const std::string& service, const std::string& host) const;
  /// Returns the options with which those scripts accept the loss of the volumes that the scope restores.
  Words restoring_options(const std::string& host) const;
  /// Returns those options, and the one for a service or a job that takes part in a planned move or restore.
  Words moving_options(const std::string& host) const;
  /// Returns the call of provision.sh, or nothing if the scope has no work for it on this host.
  Words provision_command(const std::string& host) const;
  /// Returns the relative path of a launcher, with the options that each of its calls needs.
  Words launcher_words(const Deployment::Launcher& launcher) const;
  /// Returns the call of a launcher. It names the workloads only if some are left out.
  Words launch_command(const Deployment::Launcher& launcher, const Words& arguments) const;

 private:
  const artifact::Tree& tree_;
  const HostScript host_script_;
  remote::Transport& transport_;
  const remote::Secrets secrets_;
  const std::string token_;  ///< random; identifies this run as the holder of the locks
  std::map<std::string, Deployment::Host> hosts_;
  std::map<std::string, std::string> digests_;  ///< of the generated files, by path
};

/// Each returns the names of the secrets that a deployment sends to a launcher, to an agent, or to a host in
/// all.
Names launcher_secrets(const Scope& scope, const Deployment::Launcher& launcher);
Names agent_secrets(const Scope& scope, const Deployment::Host& host);
Names host_secrets(const Scope& scope, const Deployment::Host& host);

/// Returns the sources of all secrets that a deployment sends.
std::map<std::string, Deployment::Secret> needed_secrets(const Scope& scope);

/// Returns the files of a launcher that runs on this machine.
remote::Files launcher_files(const artifact::Tree& tree, std::string_view engine);

}  // namespace herdc::deploy
