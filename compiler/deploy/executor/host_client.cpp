#include "compiler/deploy/executor/host_client.h"

#include <fmt/format.h>

#include "compiler/formats/artifact/shell_words.h"
#include "compiler/runtime/runtime.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/process.h"
#include "compiler/support/platform/random.h"

namespace herdc::deploy {
namespace {

/// The operations of the host script that wait for nothing but its locks.
constexpr std::array queries = {"identify", "lock",        "unlock", "probe",   "record",
                                "read_log", "log_command", "member", "measure", "count_layers"};

Answer parse_answer(const Result<platform::ProgramResult>& result) {
  if (!result) return {.log = result.failure().message};
  auto report = parse_report(result->output);
  if (!report) return {.log = report.failure().message};
  return {result->exit_code, std::move(*report), result->errors};
}

/// Formats an argument of `probe`.
std::string probe_entry(std::string_view kind, const std::string& resource, Words command) {
  for (auto& word : command) word = artifact::posix_word(word);
  return fmt::format("{}:{}={}", kind, resource, join(command, " "));
}

/// Replaces each line of a secret that is long enough not to occur by chance, as runtime/common/capture.sh
/// does on a host. The longest come first, because one may contain another.
std::string redact(std::string text, const Secrets& secrets) {
  Words lines;
  for (const auto& [name, value] : secrets) {
    std::ranges::copy_if(split(value, "\n"), std::back_inserter(lines),
                         [](const auto& line) { return line.size() >= 4; });
  }
  std::ranges::sort(lines, std::greater{}, &std::string::size);
  for (const auto& line : lines) text = replace_all(text, line, "********");
  return text;
}

/// Redacts the log, and the members of the report that have free text.
void redact(Answer& answer, const Secrets& secrets) {
  const auto hide = [&](std::string& text) { text = redact(text, secrets); };
  hide(answer.log);
  for (auto& report : answer.report.lines) {
    for (auto* text : {&report.error, &report.waiting, &report.summary}) hide(*text);
    for (auto* list : {&report.changes, &report.notes, &report.drift, &report.removals}) {
      std::ranges::for_each(*list, hide);
    }
  }
}

/// Returns the host script and the modules that it imports, below tree/.
Files host_script_files(const artifact::Tree& tree) {
  Files files;
  auto paths = runtime::paths_for(backend::host_script_module);
  paths.insert(backend::host_script);
  for (const auto& path : paths) {
    if (const auto file = tree.artifacts.find(path); file != tree.artifacts.end()) {
      files["tree/" + path] = {file->second.bytes, file->second.executable};
    }
  }
  return files;
}

std::string describe_owner() {
  const auto self = platform::this_process();
  const auto since = replace_all(platform::utc_now().substr(0, 19), "T", " ") + " UTC";
  auto line = json::write_line(json::Value::Object{
      {"user", self.user}, {"machine", self.machine}, {"pid", std::to_string(self.pid)}, {"since", since}});
  line.pop_back();  // the newline
  return line;
}

}  // namespace

Words concat(std::initializer_list<Words> lists) {
  Words all;
  for (const auto& list : lists) all.insert(all.end(), list.begin(), list.end());
  return all;
}

std::string Answer::reason() const {
  for (auto line = report.lines.rbegin(); line != report.lines.rend(); ++line) {
    if (const auto& text = status == status_waiting ? line->waiting : line->error; !text.empty()) return text;
  }
  const auto text = trim(log, "\n");
  return text.empty() ? fmt::format("the script exited with status {}", status) : std::string(text);
}

Hosts::Hosts(const Scope& scope, const artifact::Tree& tree, const Settings& settings, Transport& transport,
             Secrets secrets)
    : scope(scope),
      settings(settings),
      lock_owner(describe_owner()),
      tree_(tree),
      host_script_(std::make_shared<SharedFiles>(host_script_files(tree))),
      transport_(transport),
      secrets_(std::move(secrets)),
      token_(platform::random_hex(32)) {
  for (const auto& host : scope.cluster.hosts) hosts_[host.name] = host;
  for (const auto& launcher : scope.cluster.launchers) {
    if (!launcher.is_local) continue;
    auto& host = hosts_[launcher.hosts.front()];
    host.name = launcher.hosts.front();
    host.ssh.is_local = true;
  }
  for (const auto& [path, file] : tree.artifacts) digests_[path] = sha256(file.bytes);
}

Hosts::Hosts(const Hosts& other, const Scope& scope)
    : scope(scope),
      settings(other.settings),
      lock_owner(other.lock_owner),
      tree_(other.tree_),
      host_script_(other.host_script_),
      transport_(other.transport_),
      secrets_(other.secrets_),
      token_(other.token_),
      hosts_(other.hosts_),
      digests_(other.digests_) {}

std::map<std::string, Answer> Hosts::on_each(const Names& names,
                                             const std::function<Answer(const std::string&)>& body) const {
  const Words list(names.begin(), names.end());
  std::map<std::string, Answer> answers;
  for (const auto& name : list) answers[name] = {};
  platform::for_each_concurrently(list.size(), settings.parallel,
                                  [&](std::size_t i) { answers.at(list[i]) = body(list[i]); });
  return answers;
}

Result<platform::ProgramResult> Hosts::run(const std::string& host, Command command) const {
  const auto script = std::string("tree/") + backend::host_script;
  command.limits.time = time_limit(command.words);
  command.words = concat({{script, scope.cluster.name, scope.cluster.identity, host, token_}, command.words});
  command.shared = host_script_;
  return transport_.run(hosts_.at(host), command);
}

Result<platform::ProgramResult> Hosts::run_locally(const std::string& host, Command command) const {
  command.limits.time = time_limit({"launch"});
  command.user = Command::User::any;
  return transport_.run(hosts_.at(host), command);
}

std::chrono::seconds Hosts::time_limit(const Words& operation) const {
  using namespace std::chrono_literals;
  if (settings.timeout_seconds) return std::chrono::seconds(*settings.timeout_seconds);
  const auto& name = operation.front();

  // A job may have no time limit, and a launcher waits for each of its jobs and tasks.
  const auto* service = name == "update" ? scope.cluster.find_service(operation.at(2)) : nullptr;
  const bool runs_jobs = name == "launch" || name == "run_job" || (service != nullptr && service->job);
  const auto for_change = (runs_jobs ? 24h : 1h) + 10 * std::chrono::seconds(settings.wait_seconds);
  if (std::ranges::count(queries, name) == 0) return for_change;

  auto for_query = 120s + std::chrono::seconds(scope.cluster.services.size());
  for (const auto& launcher : scope.cluster.launchers) {
    for_query += std::chrono::seconds(launcher.workloads.size());
  }
  // A lock is granted once the running step of its last holder has ended. See runtime/deploy/lock.sh.
  const bool takes_lock = std::ranges::count(operation, lock_owner) > 0;
  return takes_lock ? for_query + 15min : for_query;
}

Answer Hosts::call(const std::string& host, Command command) const {
  return parse_answer(run(host, std::move(command)));
}

Answer Hosts::read(const std::string& host, Command command) const {
  const auto result = run(host, std::move(command));
  if (!result) return parse_answer(result);
  return {result->exit_code, {}, result->exit_code == 0 ? result->output : result->errors};
}

Answer Hosts::launch(const Deployment::Launcher& launcher, const Words& arguments, Files secrets,
                     const LogHandler& on_log) const {
  const auto host = scope.host_of(launcher);
  std::string output, log;
  Command command{.words = {}, .files = std::move(secrets)};
  if (on_log) {
    command.on_line = [&](bool is_stderr, std::string_view line) {
      (is_stderr ? log : output).append(line).append("\n");
      platform::keep_end_of_log(log);
      if (is_stderr) on_log(redact(std::string(line), secrets_));
    };
  }
  if (launcher.is_local) {
    command.words = launch_command(launcher, concat({{"--json"}, arguments}));
    command.files.merge(launcher_files(tree_, launcher.engine));
  } else {
    command.words = concat({{"launch", release(host), launcher.name}, launch_command(launcher, arguments)});
  }
  auto result = launcher.is_local ? run_locally(host, std::move(command)) : run(host, std::move(command));
  if (result) *result = {result->exit_code, output + result->output, log + result->errors};
  auto answer = parse_answer(result);
  if (launcher.is_local) redact(answer, secrets_);
  return answer;
}

Words Hosts::probe_commands(const std::string& host, const std::string& mode) const {
  if (hosts_.at(host).is_retired) return {};
  const auto& group = hosts_.at(host).group;
  Words commands = {probe_entry("setup", group, {"machines/" + group + "/prepare.sh", "--plan"})};
  for (const auto* service : scope.services_on(host)) {
    const auto& name = service->name;
    commands.push_back(
        probe_entry("service", name, concat({{"core/" + name + ".sh", mode}, service_options()})));
    if (const auto script = "core/" + name + "-members.sh";
        mode == "--plan" && std::ranges::count(service->files, script) > 0) {
      commands.push_back(probe_entry("members", name, {script, mode}));
    }
  }
  if (const auto provision = provision_command(host); !provision.empty()) {
    commands.push_back(probe_entry("agent", group, concat({provision, {mode}})));
  }
  for (const auto& launcher : scope.cluster.launchers) {
    if (scope.host_of(launcher) == host) {
      commands.push_back(probe_entry("launcher", launcher.name, launch_command(launcher, {mode})));
    }
  }
  return commands;
}

Answer Hosts::probe(const std::string& host, const std::string& mode, const Words& lock) const {
  auto files = mode == "--plan" ? secret_files(host_secrets(scope, hosts_.at(host))) : Files{};
  if (!is_machine(host)) {
    for (const auto& launcher : scope.cluster.launchers) {
      if (scope.host_of(launcher) == host) return launch(launcher, {mode}, std::move(files));
    }
    return {0};
  }
  files.merge(release_files(host));
  return call(host,
              {concat({{"probe"}, take_over_option(host), lock, {release(host)}, probe_commands(host, mode)}),
               std::move(files)});
}

Answer Hosts::list_containers(const std::string& host) const {
  return call(host, {{"probe", "", "", release(host)}, release_files(host)});
}

Answer Hosts::probe_job(const Deployment::Service& job) const {
  const auto& host = job.hosts.front();
  return call(host, {{"probe", "", "", release(host),
                      probe_entry("service", job.name, {"core/" + job.name + ".sh", "--status"})},
                     release_files(host)});
}

Answer Hosts::probe_launcher(const std::string& host, const Deployment::Launcher& launcher) const {
  auto answer = call(host, {{"probe", "", "", release(host),
                             probe_entry("launcher", launcher.name, launch_command(launcher, {"--status"}))},
                            release_files(host)});
  std::erase_if(answer.report.lines, [](const Report& line) {
    return line.kind != Report::Kind::launcher && line.scheduler.empty();
  });
  return answer;
}

Answer Hosts::run_job(const std::string& name, const Words& arguments, bool is_dry_run) const {
  const auto options = concat({is_dry_run ? Words{"--dry-run"} : Words{}, {"--"}, arguments});
  if (const auto* job = scope.cluster.find_service(name); job != nullptr && job->job) {
    return !scope.hosts.contains(job->hosts.front())
               ? Answer{2, {}, "--limit excludes its host"}
               : call(job->hosts.front(),
                      {concat({{"run_job", name}, options}),
                       {{"SHA256SUMS", {checksums({job->files.begin(), job->files.end()})}}}});
  }
  for (const auto& launcher : scope.cluster.launchers) {
    if (launcher.workloads.contains(name) && !scope.host_of(launcher).empty()) {
      return run_launcher(launcher, concat({{"--run", name}, options}));
    }
  }
  return {2, {}, "no selected host can run the launcher of its scheduler"};
}

Answer Hosts::run_launcher(const Deployment::Launcher& launcher, const Words& arguments) const {
  const auto host = scope.host_of(launcher);
  const auto words = concat({launcher_words(launcher), arguments});
  if (!launcher.is_local) return call(host, {concat({{"run_script"}, words}), release_files(host)});
  const auto result = run_locally(host, {.words = words, .files = launcher_files(tree_, launcher.engine)});
  return result ? Answer{result->exit_code, {}, result->output + result->errors} : parse_answer(result);
}

Words Hosts::claims(const std::string& host) const {
  Words names;
  for (const auto& service : scope.cluster.services) {
    if (service.runs_on(host)) names.push_back(service.name);
  }
  if (hosts_.at(host).is_agent) names.push_back("agent:" + hosts_.at(host).group);
  return names;
}

std::string Hosts::checksums(const Names& paths) const {
  std::string text;
  for (const auto& path : paths) text += fmt::format("{}  {}\n", digests_.at(path), path);
  return text;
}

std::string Hosts::release(const std::string& host) const {
  return sha256(checksums(release_paths(scope.cluster, hosts_.at(host), tree_))).substr(0, 16);
}

Files Hosts::release_files(const std::string& host) const {
  const auto paths = release_paths(scope.cluster, hosts_.at(host), tree_);
  auto files = generated(paths, "tree/");
  files["tree/SHA256SUMS"] = {checksums(paths)};
  return files;
}

Files Hosts::generated(const Names& paths, const std::string& prefix) const {
  Files files;
  for (const auto& path : paths) {
    files[prefix + path] = {tree_.artifacts.at(path).bytes, tree_.artifacts.at(path).executable};
  }
  return files;
}

Files Hosts::secret_files(const Names& names) const {
  Files files = {{"secrets/.keep", {}}};  // the directory tells the scripts that this is a deployment
  for (const auto& name : names) files["secrets/" + name] = {secrets_.at(name)};
  return files;
}

Words Hosts::take_over_option(const std::string& host) const {
  return scope.take_over.contains(host) ? Words{"--take-over"} : Words{};
}

Words Hosts::service_options() const {
  auto options = settings.service_options;
  if (settings.adopts) options.emplace_back("--adopt=any");
  for (const auto& volume : scope.changeable_volumes) options.push_back("--allow-data-change=" + volume);
  return options;
}

Words Hosts::provision_command(const std::string& name) const {
  const auto& host = hosts_.at(name);
  const auto command = concat({{"slaves/" + host.group + "/provision.sh"}, settings.provision_options});
  if (host.is_agent && scope.includes(host.group)) return command;
  Words apps;  // only their secrets are installed
  for (const auto* entry : scope.agent_secrets_on(host)) apps.insert(apps.end(), {"--app", entry->app});
  return apps.empty() ? apps : concat({command, apps});
}

Words Hosts::launcher_words(const Deployment::Launcher& launcher) const {
  const auto options = settings.launch_options.find(launcher.engine);
  return concat({{launcher.engine + "/launch.sh"},
                 launcher.arguments,
                 settings.launch_wait_seconds ? Words{fmt::format("--wait={}", *settings.launch_wait_seconds)}
                                              : Words{},
                 options == settings.launch_options.end() ? Words{} : options->second});
}

Words Hosts::launch_command(const Deployment::Launcher& launcher, const Words& arguments) const {
  Words options;
  for (const auto& volume : scope.changeable_volumes) options.push_back("--allow-data-change=" + volume);
  return concat({launcher_words(launcher), options, take_over_option(scope.host_of(launcher)), arguments,
                 scope.includes_all(launcher) ? Words{} : scope.workloads_of(launcher)});
}

Names launcher_secrets(const Scope& scope, const Deployment::Launcher& launcher) {
  Names names;
  for (const auto& name : scope.workloads_of(launcher)) {
    names.merge(Names(launcher.workloads.at(name).secrets));
  }
  return names;
}

Names agent_secrets(const Scope& scope, const Deployment::Host& host) {
  Names names;
  for (const auto* entry : scope.agent_secrets_on(host)) names.merge(Names(entry->secrets));
  return names;
}

Names host_secrets(const Scope& scope, const Deployment::Host& host) {
  auto names = agent_secrets(scope, host);
  for (const auto* service : scope.services_on(host.name)) names.merge(Names(service->secrets));
  for (const auto& launcher : scope.cluster.launchers) {
    if (scope.host_of(launcher) == host.name) names.merge(launcher_secrets(scope, launcher));
  }
  return names;
}

std::map<std::string, Deployment::Secret> needed_secrets(const Scope& scope) {
  Names names;
  for (const auto& host : scope.cluster.hosts) {
    if (scope.hosts.contains(host.name)) names.merge(host_secrets(scope, host));
  }
  for (const auto& launcher : scope.cluster.launchers) {
    if (!scope.host_of(launcher).empty()) names.merge(launcher_secrets(scope, launcher));
  }
  auto sources = scope.cluster.secrets;
  std::erase_if(sources, [&](const auto& entry) { return !names.contains(entry.first); });
  return sources;
}

Files launcher_files(const artifact::Tree& tree, std::string_view engine) {
  Files files;
  for (const auto& [path, file] : tree.artifacts) {
    if (path.starts_with(std::string(engine) + "/")) files[path] = {file.bytes, file.executable};
  }
  for (const auto& path : runtime::paths_for(fmt::format("{}/launch", engine))) {
    if (const auto file = tree.artifacts.find(path); file != tree.artifacts.end()) {
      files[path] = {file->second.bytes, file->second.executable};
    }
  }
  return files;
}

std::vector<StatusRow> query_status(const Hosts& hosts) {
  auto answers = hosts.on_each(hosts.scope.hosts, [&](const auto& name) {
    auto answer = hosts.probe(name, "--status");
    if (answer.ok() &&
        std::ranges::any_of(hosts.scope.services_on(name), &Deployment::Service::lacks_limit)) {
      std::ranges::copy(hosts.call(name, {{"measure"}}).report.lines,
                        std::back_inserter(answer.report.lines));
    }
    return answer;
  });
  // If the first host of a launcher is down, the next one that is reachable reports its apps.
  auto reachable = hosts.scope;
  std::erase_if(reachable.hosts, [&](const auto& name) { return !answers.at(name).ok(); });
  for (const auto& launcher : reachable.cluster.launchers) {
    if (const auto host = reachable.host_of(launcher);
        !host.empty() && host != hosts.scope.host_of(launcher)) {
      std::ranges::move(hosts.probe_launcher(host, launcher).report.lines,
                        std::back_inserter(answers.at(host).report.lines));
    }
  }

  std::vector<StatusRow> rows;
  for (const auto& [host, answer] : answers) {
    if (answer.ok()) {
      std::ranges::move(status_rows(reachable, host, answer.report), std::back_inserter(rows));
    } else if (!hosts[host].is_retired) {
      rows.push_back({host, "(host)", answer.is_lost() ? "unreachable" : "unknown", {answer.reason()}});
    }
  }
  std::ranges::stable_sort(rows, NaturalLess(), &StatusRow::host);
  return rows;
}

}  // namespace herdc::deploy
