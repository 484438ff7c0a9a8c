#include <fmt/format.h>

#include <filesystem>
#include <ostream>

#include "compiler/formats/artifact/advice.h"
#include "compiler/model/topology/engines/launchers.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/process.h"
#include "tools/cli/commands.h"
#include "tools/cli/remote.h"
#include "tools/deploy/executor/deployed.h"
#include "tools/deploy/executor/images.h"

/// `herdc exec`. The standard output belongs to the command, so everything else goes to the standard error.
namespace herdc::cli {
namespace {

using deploy::Words;

class ExecCommand {
 public:
  ExecCommand(const Project& project, const artifact::Tree& tree, Remote& remote, const Options& options,
              Environment& environment)
      : project_(project), tree_(tree), remote_(remote), options_(options), environment_(environment) {}

  Result<int> run() {
    if (const auto* service = cluster_.find_service(name_)) return in_service(*service);
    Words names;
    for (const auto& service : cluster_.services) names.push_back(service.name);
    for (const auto& launcher : cluster_.launchers) {
      for (const auto& [name, workload] : launcher.workloads) {
        if (name == name_) return in_app(launcher);
        names.push_back(name);
      }
    }
    return Failure{fmt::format("unknown service or app `{}`; {}", name_,
                               suggest(name_, names, "possible values are").text)};
  }

 private:
  /// Returns the first of the hosts that --host selects and that can be reached, preferably one that is not
  /// drained.
  Result<std::string> choose_host(const Words& candidates) const {
    const auto& wanted = options_.remote.host;
    const auto selected = remote_.find_hosts(wanted.empty() ? Words{} : Words{wanted}, "--host");
    if (!selected) return selected.failure();
    Result<std::string> fallback = Failure{fmt::format("`{}` is not reached through `{}`, but through {}",
                                                       name_, wanted, deploy::list_hosts(candidates))};
    for (const auto& host : candidates) {
      if (!selected->contains(host)) continue;
      const auto answer = deploy::HostClient(hosts_, host).identify();
      const bool is_usable = answer.ok() && !answer.identity.is_new;
      if (is_usable && !answer.identity.is_drained) return host;
      if (fallback) continue;
      fallback =
          is_usable
              ? Result<std::string>(host)
              : Failure{host + ": " +
                        (answer.ok() ? "it has not been deployed; run `herdc deploy`" : answer.reason())};
    }
    return fallback;
  }

  Words command_words() const {
    return deploy::concat({has_terminal_ ? Words{"--tty"} : Words{}, {"--"}, options_.remote.arguments});
  }

  Result<int> in_service(const deploy::Deployment::Service& service) {
    const auto host = choose_host(service.hosts);
    if (!host) return host.failure();
    if (service.hosts.size() > 1 && options_.remote.host.empty() && !options_.dry_run) {
      environment_.err << fmt::format("herdc: using {}; `--host` selects another host\n", *host);
    }
    const auto words = deploy::concat({deploy::deployed_script(cluster_, name_, *host),
                                       {"--exec"},
                                       options_.remote.is_temporary ? Words{"--rm"} : Words{},
                                       command_words()});
    return attach(*host, [&] { return remote_.transport().attach(hosts_[*host], words, has_terminal_); });
  }

  Result<int> in_app(const deploy::Deployment::Launcher& launcher) {
    if (schema::traits_of(launcher.engine).uses_mesos) {
      return Failure{
          fmt::format("`{}` runs on {}, which cannot run a command in a task", name_, launcher.name)};
    }
    if (options_.remote.is_temporary) return Failure{"`--rm` applies only to services and jobs on hosts"};
    auto words = deploy::concat({hosts_.launcher_words(launcher), {"--exec", name_}, command_words()});
    if (launcher.is_local) {
      const platform::TemporaryDirectory directory;
      for (const auto& [path, file] : deploy::launcher_files(tree_, launcher.engine)) {
        if (const auto written = deploy::write_file(join_path(directory.path(), path), file); !written) {
          return written.failure();
        }
      }
      words.front() = join_path(directory.path(), words.front());
      return attach(launcher.name, [&] {
        return platform::run_attached(deploy::concat({{"env", "HERD_CALLER=herdc", "bash"}, words}));
      });
    }
    const auto host = choose_host(launcher.hosts);
    if (!host) return host.failure();
    words.front() = deploy::deployed_tree(cluster_) + words.front();
    return attach(*host, [&] { return remote_.transport().attach(hosts_[*host], words, has_terminal_); });
  }

  /// Calls `command` between two entries of the history.
  Result<int> attach(const std::string& place, const std::function<Result<int>()>& command) {
    if (options_.dry_run) {
      const auto& words = options_.remote.arguments;
      environment_.out << printable(fmt::format("would run {} in {} container of {} on {}",
                                                words.empty() ? "a shell" : "`" + join(words, " ") + "`",
                                                options_.remote.is_temporary ? "a new" : "the", name_, place))
                       << "\n";
      return exit_success;
    }
    const auto entry = history_entry(project_, options_, environment_);
    deploy::append_entry(hosts_, place, entry, remote_.emit);
    remote_.output.flush();
    const auto status = command();
    deploy::append_entry(hosts_, place, deploy::end_entry(entry, status && *status == 0), remote_.emit);
    return status;
  }

  const Project& project_;
  const artifact::Tree& tree_;
  Remote& remote_;
  const Options& options_;
  Environment& environment_;
  const std::string& name_ = options_.remote.service;
  const deploy::Deployment& cluster_ = remote_.scope().cluster;
  const deploy::Hosts hosts_ = remote_.hosts();
  const bool has_terminal_ =
      !options_.remote.no_terminal && platform::input_is_terminal() && platform::output_is_terminal();
};

}  // namespace

int run_exec(const Options& options, Environment& environment) {
  if (std::error_code ignored;
      !options.file.ends_with(".herd") && !std::filesystem::is_directory(options.file, ignored)) {
    return report_fatal(artifact::advice("put `--` before the command: `herdc exec {} -- {}`",
                                         options.remote.service, options.file),
                        environment);
  }
  return with_remote(
      options, environment, [&](const Project& project, pipeline::Cluster& cluster, Remote& remote) {
        const auto status = ExecCommand(project, cluster.tree, remote, options, environment).run();
        return status ? *status : report_fatal(status.failure().message, environment);
      });
}

}  // namespace herdc::cli
