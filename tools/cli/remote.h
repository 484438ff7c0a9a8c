#pragma once

#include <functional>

#include "tools/cli/project.h"
#include "tools/deploy/checkout/signed_builds.h"
#include "tools/deploy/executor/display/renderer.h"
#include "tools/deploy/executor/session.h"
#include "tools/deploy/executor/waits/wait.h"
#include "tools/lock/registry_logins.h"
#include "tools/ssh/ssh.h"

/// What the commands that contact hosts share.
namespace herdc::cli {

using deploy::Event;
using deploy::Wait;

/// Returns the cluster that `--cluster` names. The option is required if there are several.
Result<pipeline::Cluster*> select_cluster(pipeline::Compilation& compilation, const Options& options);

/// Returns the entry of the history for the command that is starting. It omits all but the first word after
/// `--`, which may be confidential.
deploy::HistoryEntry history_entry(const Project& project, const Options& options, Environment& environment);

/// Fails unless the user can be asked for confirmation, or does not need to be.
Status require_confirmable(const Options& options);

/// The output and the connections of one command, as its options configure them.
class Remote {
 public:
  Remote(const Options& options, Environment& environment);

  /// Sets the cluster, and applies the options that select from it. Fails for an unknown name. Must be called
  /// again after each compilation.
  Status select(const pipeline::Compilation& compilation, const pipeline::Cluster& cluster);
  /// Returns the hosts that `patterns` select. A failure names `option`.
  Result<deploy::Names> find_hosts(const std::vector<std::string>& patterns, std::string_view option) const;
  const deploy::Scope& scope() const { return scope_; }

  /// Verifies the hosts of the scope, and leaves out those that do not answer or are fully retired.
  /// With `has_limit_option`, the error for an unreachable host recommends --limit.
  std::optional<deploy::Identities> identify(const deploy::Names& dispensable = {},
                                             bool has_limit_option = true, const deploy::Names& lost = {});

  /// Prepares the transport once, after `select`. From now on, an interrupt does not end the process.
  Status open();
  /// Carries out `--accept-new-host`, after `open`.
  Status accept_host_keys();
  remote::SshTransport& transport() { return *transport_; }
  deploy::Hosts hosts(remote::Secrets secrets = {}) {
    host_script_ = deploy::pack_host_script(*tree_, host_script_);
    return {scope_, *tree_, settings_, *transport_, std::move(secrets), host_script_};
  }

  /// Asks a question whose default answer is no.
  bool confirm(const std::string& question);
  /// Returns the time since the start of the command, without that spent in `confirm`.
  const std::function<double()> elapsed_seconds = [this] {
    return std::chrono::duration<double>(Clock::now() - start_ - time_asking_).count();
  };
  /// Returns the exit status of the command: 0, 1, or 130 after an interrupt.
  static int exit_status(bool succeeded);

  deploy::Renderer output;
  const deploy::EventSink emit = [this](const Event& event) { output.print(event); };

 private:
  using Clock = std::chrono::steady_clock;

  /// Sets the overrides whose meaning depends on the cluster and on the selected hosts.
  Status resolve_overrides();

  const Clock::time_point start_ = Clock::now();
  Clock::duration time_asking_{};
  const RemoteOptions& options_;
  Environment& environment_;
  const artifact::Tree* tree_ = nullptr;
  deploy::HostScript host_script_;  ///< that of the last call of `hosts`
  deploy::Deployment cluster_;
  deploy::Scope scope_{cluster_, {}};
  deploy::Settings settings_;
  remote::SshSettings ssh_;
  std::map<std::string, std::string> new_hosts_;  ///< the expected fingerprint of each, or ""
  std::optional<platform::InterruptCounter> interrupts_;
  std::optional<remote::SshTransport> transport_;
};

/// Returns the change that the options describe, for the hosts that `patterns` select. Fails for an unknown
/// name.
Result<deploy::Maintenance> describe_maintenance(deploy::Maintenance::Kind kind,
                                                 const std::vector<std::string>& patterns,
                                                 const Remote& remote, const Options& options);

/// Compiles the project, and calls `command` with the selected cluster and an open `Remote`. Returns the exit
/// status of `command`, or 2 after printing why it could not be called.
using RemoteCommand = std::function<int(const Project&, pipeline::Cluster&, Remote&)>;
int with_remote(const Options& options, Environment& environment, const RemoteCommand& command);
/// Works like `with_remote`, for a command that compares the hosts with the generated files. Those then have
/// the signed builds, as in a deployment.
int with_deployed_builds(const Options& options, Environment& environment, const RemoteCommand& command);

/// Compiles `project` again with the signed builds of all its clusters, if it has any. They come from this
/// machine if it is a host, and otherwise from the hosts. Warns if none can be reached.
Status add_signed_builds(Project& project, std::unique_ptr<CompiledProject>& run, const Options& options,
                         Environment& environment);

}  // namespace herdc::cli
