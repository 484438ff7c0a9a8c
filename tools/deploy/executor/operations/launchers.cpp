// The operations of `HostClient` for launchers and jobs.

#include "compiler/support/base/assert.h"
#include "compiler/support/base/text.h"
#include "tools/deploy/executor/host_client.h"
#include "tools/deploy/executor/operations/arguments.h"

namespace herdc::deploy {
namespace {

/// Returns `prefix` before each of `values`.
Words prefixed(const std::string& prefix, Words values) {
  for (auto& value : values) value.insert(0, prefix);
  return values;
}

Words job_options(const HostClient::JobRun& run) {
  return concat({word_if(run.is_dry_run, "--dry-run"), {"--"}, run.arguments});
}

}  // namespace

ReportAnswer HostClient::change_workloads(const Launcher& launcher, const Words& options,
                                          const LogHandler& on_log) const {
  return call_launcher(launcher, options,
                       hosts_.secret_files(name(), launcher_secrets(hosts_.scope, launcher)), on_log);
}

ReportAnswer HostClient::launch(const Launcher& launcher, const Words& restarted_apps,
                                const LogHandler& on_log) const {
  return change_workloads(launcher, prefixed("--restart=", restarted_apps), on_log);
}

Answer HostClient::remove_workloads(const Launcher& launcher, const Words& ids,
                                    const LogHandler& on_log) const {
  HERDC_ASSERT(!ids.empty(), "without an ID, the launcher would launch instead");
  return change_workloads(launcher, prefixed("--remove=", ids), on_log);
}

Answer HostClient::prune_workloads(const Launcher& launcher, const LogHandler& on_log) const {
  return change_workloads(launcher, {"--prune"}, on_log);
}

Answer HostClient::enable_launcher(const Launcher& launcher) const {
  return in_release("launch", {launcher.name});
}

Answer HostClient::run_sent_launcher(const Launcher& launcher, const Words& arguments) const {
  const auto words = concat({hosts_.launcher_words(launcher), arguments});
  if (!launcher.is_local) {
    return call(Duration::job, {concat({{"run_script"}, words}), hosts_.release_files(name())});
  }
  const auto result = send(limited(Duration::job, {words, hosts_.local_files(launcher)}), {}, true);
  if (!result) return Answer::lost(result.failure());
  return {result->exit_code, result->output + result->errors};
}

Answer HostClient::restart_app(const Launcher& launcher, const std::string& app) const {
  return run_sent_launcher(launcher, {"--restart=" + app, app});
}

Answer HostClient::mark_agent(const Launcher& launcher, const std::string& agent, HostState state) const {
  return run_sent_launcher(launcher, {(state == HostState::drained ? "--drain=" : "--undrain=") + agent});
}

Answer HostClient::run_job(const JobRun& run) const {
  const auto& files = hosts_.scope.service(run.name).files;
  return call(Duration::job, {concat({{"run_job", run.name}, script_options_, job_options(run)}),
                              {{"SHA256SUMS", {hosts_.checksums({files.begin(), files.end()})}}}});
}

Answer HostClient::run_job(const Launcher& launcher, const JobRun& run) const {
  return run_sent_launcher(launcher, concat({{"--run", run.name}, job_options(run)}));
}

}  // namespace herdc::deploy
