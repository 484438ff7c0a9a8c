#include <fmt/format.h>

#include <algorithm>
#include <ostream>

#include "compiler/model/topology/engines/launchers.h"
#include "compiler/model/views.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"
#include "tools/cli/commands.h"
#include "tools/cli/log_merger.h"
#include "tools/cli/remote.h"
#include "tools/deploy/executor/deployed.h"

namespace herdc::cli {
namespace {

/// A command that prints logs.
struct LogSource {
  std::string host;
  remote::Command command;
  std::string replica = {};  ///< its name, unless it is the first
  bool is_launcher = false;

  std::string label() const { return join_path(host, replica); }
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

  /// Returns the options that show_logs.sh and the launchers share.
  deploy::Words log_options() const {
    const auto& logs = options_.logs;
    deploy::Words words;
    if (logs.follow) words.emplace_back("--follow");
    if (options_.remote.tail) words.push_back(fmt::format("--tail={}", *options_.remote.tail));
    if (logs.since) words.push_back("--since=" + format_log_time(*logs.since));
    if (logs.previous > 0) words.push_back(fmt::format("--previous={}", logs.previous));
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
        auto command =
            deploy::logs_command(remote_.scope().cluster, model_, replica.name, host, log_options());
        if (options_.logs.previous > 0) command.user = remote::Command::User::root;
        sources.push_back({host, command, replica.name == name_ ? "" : replica.name});
      }
    }
    return sources;
  }

  /// A launcher on a host is the deployed one. Only one on this machine needs the generated files.
  Result<LogSource> of_launcher(const topology::Launcher& launcher, const std::string& name) const {
    const auto directory = launcher.is_local ? "" : deploy::deployed_tree(remote_.scope().cluster);
    remote::Command command{deploy::concat({{fmt::format("{}{}/launch.sh", directory, launcher.engine)},
                                            launcher.arguments,
                                            {"--logs", name},
                                            log_options()})};
    if (options_.logs.timestamps) command.words.emplace_back("--timestamps");
    if (!launcher.is_local) {
      const auto hosts = narrow(launcher.hosts, launcher.name);
      if (!hosts) return hosts.failure();
      return LogSource{.host = hosts->front(), .command = command, .is_launcher = true};
    }
    const auto full = compile_project(project_, options_, environment_);
    if (full->sink.has_errors()) return Failure{"the project has errors; see `herdc check`"};
    command.files =
        deploy::launcher_files((*select_cluster(full->compilation, options_))->tree, launcher.engine);
    command.user = remote::Command::User::any;
    return LogSource{.host = launcher.hosts.front(), .command = command, .is_launcher = true};
  }

  const Project& project_;
  const model::Model& model_;
  const Remote& remote_;
  const Options& options_;
  Environment& environment_;
  const std::string& name_ = options_.remote.service;
};

/// Reads all sources at once, and prints their lines.
class LogPrinter {
 public:
  LogPrinter(std::vector<LogSource> sources, const Options& options, Remote& remote)
      : sources_(std::move(sources)),
        options_(options.logs),
        remote_(remote),
        merger_(sources_.size(), std::chrono::seconds(options.remote.timeout.value_or(patience_seconds)),
                {.print = [this](std::size_t i, const std::string& line) { print(i, line); },
                 .report_late =
                     [this](std::size_t i) { note(i, "no answer yet; its lines will not be merged"); }}) {
    for (const auto& source : sources_) label_width_ = std::max(label_width_, source.label().size());
  }

  /// Returns the exit status. It suffices that one host has a previous container.
  int run() {
    platform::for_each_concurrently(sources_.size(), sources_.size(), [&](std::size_t i) { read(i); });
    return Remote::exit_status(has_found_log_ && !has_failed_);
  }

 private:
  static constexpr int patience_seconds = 10;
  static constexpr int no_previous_log = 3;  ///< the exit status of show_logs.sh

  void read(std::size_t i) {
    const auto& source = sources_[i];
    std::string hidden_line;  // the last one of a launcher, which may be its error message
    auto command = source.command;
    command.limits = {};
    std::optional<Wait> wait(std::in_place, remote_.emit, source.host, "waiting for the log");
    command.on_line = [&](bool, std::string_view line) {
      wait.reset();
      if (!source.is_launcher) return receive_from_docker(i, line);
      const bool is_shown = matches(line);
      hidden_line = is_shown ? "" : line;
      if (is_shown) print(i, line);
    };
    if (source.is_launcher) merger_.complete(i);  // its lines have no times
    const auto result = remote_.transport().run(hosts_[source.host], command);
    merger_.complete(i);

    const bool lacks_log = result && !source.is_launcher && result->exit_code == no_previous_log;
    if (result && result->exit_code == 0) {
      has_found_log_ = true;
    } else if (!lacks_log) {
      fail(source, result ? "cannot read the logs" : result.failure().message, hidden_line);
    }
  }

  /// Handles a line of show_logs.sh.
  void receive_from_docker(std::size_t i, std::string_view line) {
    if (line.empty()) return;
    if (line == "herd:following") return merger_.complete(i);
    const auto stamp = line.substr(0, line.find(' '));
    const auto time = parse_log_time(stamp);
    if (!time) return note(i, line);

    // Docker stores a line of more than 16 KiB in parts, and repeats the time before each.
    const auto text = replace_all(line, std::string(stamp) + " ", "");
    if (*time < options_.since.value_or(*time) || !matches(text)) return merger_.skip();
    merger_.add(i, *time, options_.timestamps ? fmt::format("{} {}", stamp, text) : text);
  }

  bool matches(std::string_view text) const { return !options_.grep || options_.grep->matches(text); }

  void print(std::size_t i, std::string_view line) {
    const auto prefix = sources_.size() > 1 ? fmt::format("{:{}} | ", sources_[i].label(), label_width_) : "";
    if (platform::InterruptCounter::count() > 0) return;
    remote_.emit(Event::output(fmt::format("{}{}\n", prefix, line)).on(sources_[i].host));
  }

  void note(std::size_t i, std::string_view message) {
    remote_.emit(Event::finding(fmt::format("{}: {}", sources_[i].label(), message)));
  }

  void fail(const LogSource& source, const std::string& message, const std::string& detail) {
    has_failed_ = true;
    if (platform::InterruptCounter::count() > 0) return;
    remote_.emit(Event::error(message + "\n" + detail).on(source.host));
  }

  const std::vector<LogSource> sources_;
  const LogOptions& options_;
  Remote& remote_;
  const deploy::Hosts hosts_ = remote_.hosts();
  LogMerger merger_;
  std::size_t label_width_ = 0;
  std::atomic<bool> has_found_log_ = false;
  std::atomic<bool> has_failed_ = false;
};

}  // namespace

int run_logs(const Options& options, Environment& environment) {
  auto without_files = options;  // so that a missing pin does not hide the logs
  without_files.print = pipeline::Phase::graph;
  return with_remote(without_files, environment,
                     [&](const Project& project, pipeline::Cluster& cluster, Remote& remote) {
                       auto sources = LogFinder(project, cluster.model, remote, options, environment).find();
                       if (!sources) return report_fatal(sources.failure().message, environment);
                       return LogPrinter(std::move(*sources), options, remote).run();
                     });
}

}  // namespace herdc::cli
