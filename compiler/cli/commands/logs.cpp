#include <fmt/format.h>

#include <algorithm>
#include <ostream>

#include "compiler/cli/commands.h"
#include "compiler/cli/remote.h"
#include "compiler/deploy/executor/deployed.h"
#include "compiler/model/topology/launchers.h"
#include "compiler/model/views.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"

namespace herdc::cli {
namespace {

/// A command that prints logs.
struct LogSource {
  std::string host;
  deploy::Command command;
  std::string replica = {};  ///< its name, unless it is the first
};

/// Finds the sources of the logs of a service, an app or a job.
class LogFinder {
 public:
  LogFinder(const Project& project, const model::Model& model, const Remote& remote, const Options& options,
            Environment& environment)
      : project_(project), model_(model), remote_(remote), options_(options), environment_(environment) {}

  Result<std::vector<LogSource>> find() && {
    std::vector<std::string> names;
    for (const auto& service : remote_.scope().cluster.services) {
      if (service.name == name_) return of_service(service);
      names.push_back(service.name);
    }
    std::vector<LogSource> sources;
    std::string on_mesos;
    for (const auto& launcher : topology::launchers_of(model_)) {
      for (const auto id : launcher.workloads) {
        names.push_back(model_[id].name);
        if (model_[id].name != name_ && model_[id].path != name_) continue;
        if (schema::traits_of(launcher.engine).uses_mesos) {
          on_mesos = fmt::format(
              "the logs of `{}` on `{}` are the files `stdout` and `stderr` in the Mesos sandbox of each "
              "task, which the web interface of Mesos links to",
              name_, launcher.name);
          continue;
        }
        const auto source = of_launcher(launcher, model_[id].name);
        if (!source) return source.failure();
        sources.push_back(*source);
      }
    }
    if (sources.empty() && on_mesos.empty()) {
      return Failure{fmt::format("unknown service, app or job `{}`; {}", name_,
                                 suggest(name_, names, "possible values are").text)};
    }
    if (sources.empty()) return Failure{on_mesos};
    if (!on_mesos.empty()) environment_.err << "note: " << on_mesos << "\n";
    return sources;
  }

 private:
  /// Applies --host to the hosts of `owner`.
  Result<deploy::Words> narrow(deploy::Words hosts, const std::string& owner) const {
    const auto& wanted = options_.remote.host;
    if (wanted.empty()) return hosts;
    const auto selected = remote_.find_hosts({wanted}, "--host");
    if (!selected) return selected.failure();
    const Failure elsewhere{
        fmt::format("`{}` does not run on `{}`, but on {}", owner, wanted, deploy::list_hosts(hosts))};
    std::erase_if(hosts, [&](const auto& host) { return !selected->contains(host); });
    if (hosts.empty()) return elsewhere;
    return hosts;
  }

  deploy::Words log_options() const {
    deploy::Words words;
    if (options_.remote.follow) words.emplace_back("--follow");
    if (options_.remote.tail) words.push_back(fmt::format("--tail={}", *options_.remote.tail));
    return words;
  }

  Result<std::vector<LogSource>> of_service(const deploy::Deployment::Service& service) const {
    if (model::ServiceView(model_[service.id]).log().driver() == "none") {
      return Failure{fmt::format("`{}` has no logs, because its logging driver is `none`", name_)};
    }
    const auto hosts = narrow(service.hosts, name_);
    if (!hosts) return hosts.failure();
    std::vector<LogSource> sources;
    for (const auto& replica : remote_.scope().cluster.services) {
      for (const auto& host : *hosts) {
        if (replica.name != name_ && replica.replica_of != name_) break;
        sources.push_back(
            {host, deploy::logs_command(remote_.scope().cluster, model_, replica.name, host, log_options()),
             replica.name == name_ ? "" : replica.name});
      }
    }
    return sources;
  }

  /// A launcher on a host is the deployed one. Only one on this machine needs the generated files.
  Result<LogSource> of_launcher(const topology::Launcher& launcher, const std::string& name) const {
    const auto directory = launcher.is_local ? "" : deploy::deployed_tree(remote_.scope().cluster);
    deploy::Command command{deploy::concat({{fmt::format("{}{}/launch.sh", directory, launcher.engine)},
                                            launcher.arguments,
                                            {"--logs", name},
                                            log_options()})};
    if (!launcher.is_local) {
      const auto hosts = narrow(launcher.hosts, launcher.name);
      if (!hosts) return hosts.failure();
      return LogSource{hosts->front(), command};
    }
    const auto full = compile_project(project_, options_, environment_);
    if (full->sink.has_errors()) return Failure{"the project has errors; see `herdc check`"};
    command.files =
        deploy::launcher_files((*select_cluster(full->compilation, options_))->tree, launcher.engine);
    command.user = deploy::Command::User::any;
    return LogSource{launcher.hosts.front(), command};
  }

  const Project& project_;
  const model::Model& model_;
  const Remote& remote_;
  const Options& options_;
  Environment& environment_;
  const std::string& name_ = options_.remote.service;
};

int show_logs(std::vector<LogSource> sources, bool follows, Remote& remote) {
  const auto hosts = remote.hosts();
  std::size_t width = 0;
  const auto label_of = [](const LogSource& source) { return join_path(source.host, source.replica); };
  for (const auto& source : sources) width = std::max(width, label_of(source).size());
  std::atomic<bool> succeeded = true;
  platform::for_each_concurrently(
      sources.size(), follows ? sources.size() : hosts.settings.parallel, [&](std::size_t i) {
        const auto& host = sources[i].host;
        const auto prefix = sources.size() > 1 ? fmt::format("{:{}} | ", label_of(sources[i]), width) : "";
        sources[i].command.on_line = [&](bool, std::string_view line) {
          remote.emit(Event::output(fmt::format("{}{}\n", prefix, line)).on(host));
        };
        sources[i].command.limits = {};
        const auto result = remote.transport().run(hosts[host], sources[i].command);
        if (result && result->exit_code == 0) return;
        succeeded = false;
        if (platform::InterruptCounter::count() == 0) {
          remote.emit(Event::error(result ? "cannot read the logs" : result.failure().message).on(host));
        }
      });
  return Remote::exit_status(succeeded);
}

}  // namespace

int run_logs(const Options& options, Environment& environment) {
  auto without_files = options;  // so that a missing pin does not hide the logs
  without_files.print = pipeline::Phase::graph;
  return with_remote(without_files, environment,
                     [&](const Project& project, pipeline::Cluster& cluster, Remote& remote) {
                       auto sources = LogFinder(project, cluster.model, remote, options, environment).find();
                       if (!sources) return report_fatal(sources.failure().message, environment);
                       return show_logs(std::move(*sources), options.remote.follow, remote);
                     });
}

}  // namespace herdc::cli
