#include "tools/deploy/executor/hosts.h"

#include <fmt/format.h>

#include "compiler/linker/runtime.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/process.h"
#include "compiler/support/platform/random.h"

namespace herdc::deploy {
namespace {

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

HostScript pack_host_script(const artifact::Tree& tree, const HostScript& earlier) {
  remote::Files files;
  for (const auto& [path, file] : tree.artifacts) {
    if (path == backend::host_script || path.starts_with("runtime/")) {
      files["tree/" + path] = {file.bytes, file.executable};
    }
  }
  if (earlier != nullptr && earlier->files == files) return earlier;
  return std::make_shared<remote::SharedFiles>(std::move(files));
}

Hosts::Hosts(const Scope& scope, const artifact::Tree& tree, const Settings& settings,
             remote::Transport& transport, remote::Secrets secrets, HostScript script)
    : scope(scope),
      settings(settings),
      lock_owner(describe_owner()),
      tree_(tree),
      host_script_(script != nullptr ? std::move(script) : pack_host_script(tree)),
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

Names Hosts::machines() const {
  Names names;
  for (const auto& host : scope.cluster.hosts) names.insert(host.name);
  return names;
}

Result<platform::ProgramResult> Hosts::run(const std::string& host, remote::Command command) const {
  const auto script = std::string("tree/") + backend::host_script;
  command.words = concat({{script, scope.cluster.name, scope.cluster.identity, host, token_}, command.words});
  command.shared = host_script_;
  return transport_.run(hosts_.at(host), command);
}

std::string Hosts::stream_command(const std::string& host, const Words& operation) const {
  const auto script = fmt::format("/var/lib/herd/tree/{}/{}", scope.cluster.name, backend::host_script);
  const Words call = {
      "env", "HERD_CALLER=herdc", "bash", script, scope.cluster.name, scope.cluster.identity, host, token_};
  return transport_.shell_command(hosts_.at(host), concat({call, operation}));
}

Result<platform::ProgramResult> Hosts::run_locally(const std::string& host, remote::Command command) const {
  command.user = remote::Command::User::any;
  return transport_.run(hosts_.at(host), command);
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

remote::Files Hosts::release_files(const std::string& host) const {
  const auto paths = release_paths(scope.cluster, hosts_.at(host), tree_);
  auto files = generated(paths, "tree/");
  files["tree/SHA256SUMS"] = {checksums(paths)};
  return files;
}

remote::Files Hosts::generated(const Names& paths, const std::string& prefix) const {
  remote::Files files;
  for (const auto& path : paths) {
    files[prefix + path] = {tree_.artifacts.at(path).bytes, tree_.artifacts.at(path).executable};
  }
  return files;
}

remote::Files Hosts::secret_files(const std::string& host, const Names& names) const {
  remote::Files files = {{"secrets/.keep", {}}};  // the directory tells the scripts that this is a deployment
  const bool is_withheld = scope.without_secrets.contains(host);
  for (const auto& name : names) files["secrets/" + name] = {is_withheld ? "withheld" : secrets_.at(name)};
  return files;
}

std::string Hosts::digest_secret(const std::string& salt, const std::string& name) const {
  return sha256(salt + secrets_.at(name));
}

remote::Files Hosts::local_files(const Deployment::Launcher& launcher) const {
  return launcher_files(tree_, launcher.engine);
}

std::string Hosts::redact(std::string text) const {
  Words lines;
  for (const auto& [name, value] : secrets_) {
    std::ranges::copy_if(split(value, "\n"), std::back_inserter(lines),
                         [](const auto& line) { return line.size() >= 4; });
  }
  std::ranges::sort(lines, std::greater{}, &std::string::size);  // because one may contain another
  for (const auto& line : lines) text = replace_all(text, line, "********");
  return text;
}

Words Hosts::take_over_option(const std::string& host) const {
  return scope.take_over.contains(host) ? Words{"--take-over"} : Words{};
}

Words Hosts::gate_option(const std::string& service) const {
  return scope.is_among(service, scope.overrides.skipped_gates) ? Words{"--skip-gate=" + service} : Words{};
}

Words Hosts::service_options(const std::string& service, const std::string& host) const {
  const auto& overrides = scope.overrides;
  auto options = gate_option(service);
  for (const auto& [name, words] : settings.service_options) {
    if (scope.is_among(service, {name})) options = concat({options, words});
  }
  if (scope.is_among(service, overrides.started_services)) options.emplace_back("--start");
  if (overrides.skipped_route_checks.contains(service)) options.push_back("--skip-route-check=" + service);
  if (overrides.adopting_services.contains(service)) options.emplace_back("--adopt=any");

  // A script ignores the volumes and the containers of others. Only it knows its anonymous and former
  // volumes.
  for (const auto& name : overrides.discarded_containers) options.push_back("--discard-changes=" + name);
  for (const auto& volume : overrides.changeable_volumes) options.push_back("--allow-data-change=" + volume);
  for (const auto& [its_host, volume] : overrides.empty_volumes) {
    if (its_host == host) options.push_back("--init-volume=" + volume);
  }
  for (const auto& location : scope.previous_locations(model::Relocation::Action::leave)) {
    if (location.host == host) options.push_back("--abandon=" + location.storage);
  }

  const auto* declared = scope.cluster.find_service(service);
  if (declared == nullptr) return options;
  // A script has no name for a volume that it only reads.
  for (const auto& mount : mounts_on(*declared, host)) {
    if (overrides.empty_volumes.contains({host, mount.volume})) {
      options.push_back("--init-volume=" + mount.storage);
    }
  }
  // The scripts repeat this check, because only they can compare the values of secrets.
  if (scope.waives(catalog::init_variable_changed.code, declared->subjects) ||
      scope.without_secrets.contains(host)) {
    options.emplace_back("--allow-init-change");
  }
  if (!settings.restart_id.empty() && !declared->job) options.push_back("--restart=" + settings.restart_id);
  return options;
}

Words Hosts::restoring_options(const std::string& host) const {
  Words options;
  for (const auto* job : scope.services_on(host)) {
    for (const auto& mount : mounts_on(*job, host)) {
      if (job->restores.contains(mount.volume) && scope.may_restore(mount.volume)) {
        options.push_back("--restoring=" + mount.storage);
      }
    }
  }
  return options;
}

Words Hosts::moving_options(const std::string& host) const {
  return concat({{"--moving"}, restoring_options(host)});
}

Words Hosts::provision_command(const std::string& name) const {
  const auto& host = hosts_.at(name);
  const auto options = settings.provision_options.find(name);
  const auto command = concat({{"slaves/" + host.group + "/provision.sh"},
                               options == settings.provision_options.end() ? Words{} : options->second});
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
  for (const auto& volume : scope.overrides.changeable_volumes) {
    options.push_back("--allow-data-change=" + volume);
  }
  return concat({launcher_words(launcher), options, arguments,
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

remote::Files launcher_files(const artifact::Tree& tree, std::string_view engine) {
  remote::Files files;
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

}  // namespace herdc::deploy
