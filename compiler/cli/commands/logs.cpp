#include <fmt/format.h>

#include <algorithm>
#include <ostream>

#include "compiler/backend/image/quoting.h"
#include "compiler/cli/commands.h"
#include "compiler/cli/remote.h"
#include "compiler/model/topology/launchers.h"
#include "compiler/model/topology/ssh.h"
#include "compiler/model/views.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/process.h"

namespace herdc::cli {
namespace {

/// The exit status of ssh for its own errors. Source: OpenSSH 9.2, ssh(1).
constexpr int ssh_failed = 255;

/// A command that prints logs.
struct LogSource {
  std::string name;  ///< of the host or the scheduler
  std::vector<std::string> command;
};

/// Returns the command that runs `program`, a shell command, on a host. It runs as root unless the test
/// `is_permitted` succeeds.
std::vector<std::string> ssh_command(const topology::SshTarget& target, std::string_view is_permitted,
                                     const std::string& program, const RemoteOptions& options) {
  // ssh uses the first value of each setting, so the user's options come first.
  std::vector<std::string> words = {"ssh"};
  words.insert(words.end(), options.forwarded.begin(), options.forwarded.end());
  words.insert(words.end(),
               {"-o", "StrictHostKeyChecking=yes", "-o", "ConnectTimeout=10", "-o", "LogLevel=ERROR"});
  // Without a remote terminal, `docker logs --follow` would keep running after the connection is closed.
  words.push_back(options.follow ? "-tt" : "-T");
  if (!target.user.empty()) words.insert(words.end(), {"-l", target.user});
  if (target.port) words.insert(words.end(), {"-p", std::to_string(*target.port)});
  if (!target.jump_host.empty()) words.insert(words.end(), {"-o", "ProxyJump=" + target.jump_host});
  // The user may come from the SSH configuration, so only the host knows whether it is root.
  const auto script = "sh -c " + image::posix_word(fmt::format(R"({} || set -- sudo -n; exec "$@" {} 2>&1)",
                                                               is_permitted, program));
  if (target.is_local) return {"sh", "-c", "exec " + script};
  words.insert(words.end(), {"--", target.host, script});
  return words;
}

/// Returns a source for each host of a service. A proxy runs as a service of the same name.
Result<std::vector<LogSource>> service_logs(const model::Model& model, model::DeclId id,
                                            const RemoteOptions& options) {
  const auto& name = options.service;
  if (model::ServiceView(model[id]).log().driver() == "none")
    return Failure{fmt::format("`{}` has no logs, because its logging driver is `none`", name)};
  const auto hosts =
      options.host.empty() ? model.hosts_of(id) : select_hosts(model, model.hosts_of(id), options.host);
  if (!hosts)
    return Failure{fmt::format("`{}` does not run on `{}`; {}", name, options.host, hosts.failure().message)};
  const auto program =
      fmt::format("docker logs{}{} {}", options.follow ? " --follow" : "",
                  options.tail ? fmt::format(" --tail={}", *options.tail) : "", image::posix_word(name));
  std::vector<LogSource> sources;
  for (const auto host : *hosts)
    sources.push_back(
        {model.hosts[host].name,
         ssh_command(topology::ssh_target(model, host),
                     R"sh([ "$(id -u)" = 0 ] || id -Gn | grep -qw docker)sh", program, options)});
  return sources;
}

/// Returns the source that runs `launcher` on the first host of its scheduler, or on the one in --host. If it
/// is local, it is taken from the generated directory `tree`.
Result<LogSource> launcher_logs(const model::Model& model, const topology::Launcher& launcher,
                                const std::string& name, const std::string& tree,
                                const RemoteOptions& options) {
  const auto directory = launcher.is_local ? tree : "/var/lib/herd/tree/" + model[model.cluster].name;
  std::vector words = {fmt::format("{}/{}/launch.sh", directory, launcher.engine)};
  words.insert(words.end(), launcher.arguments.begin(), launcher.arguments.end());
  words.insert(words.end(), {"--logs", name});
  if (options.follow) words.emplace_back("--follow");
  if (options.tail) words.insert(words.end(), {"--tail", std::to_string(*options.tail)});
  if (launcher.is_local) return LogSource{launcher.name, words};
  const auto all = model.hosts_of(launcher.scheduler);
  const auto hosts = options.host.empty() ? all : select_hosts(model, all, options.host);
  if (!hosts)
    return Failure{
        fmt::format("`--host` selects the host of `{}` that reads the logs, and `{}` is not one; {}",
                    launcher.name, options.host, hosts.failure().message)};
  for (auto& word : words) word = image::posix_word(word);
  return LogSource{model.hosts[hosts->front()].name,
                   ssh_command(topology::ssh_target(model, hosts->front()), R"sh([ "$(id -u)" = 0 ])sh",
                               join(words, " "), options)};
}

/// Returns the sources of the logs of a service, an app or a job. Calls `open_tree` if a launcher runs on
/// this machine.
Result<std::vector<LogSource>> find_logs(const model::Model& model, const RemoteOptions& options,
                                         const std::function<Result<std::string>()>& open_tree,
                                         std::ostream& notes) {
  const auto& name = options.service;
  std::vector<std::string> names;
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    if (model[id].name == name) return service_logs(model, id, options);
    names.push_back(model[id].name);
  }
  std::vector<LogSource> sources;
  std::string on_mesos;
  for (const auto& launcher : topology::launchers_of(model))
    for (const auto id : launcher.workloads) {
      names.push_back(model[id].name);
      if (model[id].name != name && model[id].path != name) continue;
      if (topology::uses_mesos(launcher.engine)) {
        on_mesos = fmt::format(
            "the logs of `{}` on `{}` are the files `stdout` and `stderr` in the Mesos sandbox of each task, "
            "which "
            "the web interface of Mesos links to",
            name, launcher.name);
        continue;
      }
      const auto tree = launcher.is_local ? open_tree() : std::string();
      if (!tree) return tree.failure();
      const auto source = launcher_logs(model, launcher, model[id].name, *tree, options);
      if (!source) return source.failure();
      sources.push_back(*source);
    }
  if (sources.empty() && on_mesos.empty())
    return Failure{fmt::format("unknown service, app or job `{}`; {}", name,
                               suggest(name, names, "possible values are").text)};
  if (sources.empty()) return Failure{on_mesos};
  if (!on_mesos.empty()) notes << "note: " << on_mesos << "\n";
  return sources;
}

/// Escapes the control characters of a log line, except for tabs. Removes carriage returns at the end, one of
/// which the remote terminal adds.
std::string printable_line(std::string_view line) {
  while (line.ends_with('\r')) line.remove_suffix(1);
  auto columns = split(line, "\t");
  for (auto& column : columns) column = printable(column);
  return join(columns, "\t");
}

int show_logs(const std::vector<LogSource>& sources, Environment& environment) {
  std::vector<std::vector<std::string>> commands;
  std::size_t width = 0;
  for (const auto& source : sources) {
    commands.push_back(source.command);
    if (commands.back().front() == "ssh")
      if (const auto found = require_program("ssh", "openssh-client", environment); !found)
        return report_fatal(found.failure().message, environment);
    width = std::max(width, source.name.size());
  }
  const auto statuses =
      platform::run_concurrently(commands, [&](std::size_t index, bool is_stderr, std::string_view line) {
        const auto prefix = sources.size() > 1 ? fmt::format("{:{}} | ", sources[index].name, width) : "";
        (is_stderr ? environment.err : environment.out) << prefix + printable_line(line) + "\n" << std::flush;
      });
  if (!statuses) return report_fatal(statuses.failure().message, environment);
  if (std::ranges::count(*statuses, platform::interrupted_status) > 0) return platform::interrupted_status;
  int result = exit_success;
  for (std::size_t i = 0; i < sources.size(); ++i) {
    if ((*statuses)[i] == 0) continue;
    result = exit_findings;
    environment.err << fmt::format("herdc: cannot {} {}\n",
                                   (*statuses)[i] == ssh_failed ? "connect to" : "read the logs on",
                                   sources[i].name);
  }
  return result;
}

}  // namespace

int run_logs(const Options& options, Environment& environment) {
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  auto without_files = options;
  without_files.print = pipeline::Phase::graph;
  const auto run = compile_project(*project, without_files, environment);
  if (run->sink.has_errors()) return show_diagnostics(*run, options, environment), exit_fatal;
  const auto cluster = select_cluster(run->compilation, options);
  if (!cluster) return report_fatal(cluster.failure().message, environment);
  GeneratedTree generated;
  const auto open_tree = [&]() -> Result<std::string> {
    const auto full = compile_project(*project, options, environment);
    if (full->sink.has_errors()) return Failure{"the project has errors; see `herdc check`"};
    return generated.open(*project, **select_cluster(full->compilation, options), options);
  };
  const auto sources = find_logs((*cluster)->model, options.remote, open_tree, environment.err);
  if (!sources) return report_fatal(sources.failure().message, environment);
  return show_logs(*sources, environment);
}

}  // namespace herdc::cli
