// The operations of `HostClient` that examine a host, and that set it up.

#include <fmt/format.h>

#include "compiler/formats/artifact/shell_words.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/random.h"
#include "tools/deploy/executor/host_client.h"
#include "tools/deploy/executor/operations/arguments.h"

namespace herdc::deploy {
namespace {

/// Formats an argument of `probe`.
std::string probe_entry(std::string_view kind, const std::string& resource, Words command) {
  for (auto& word : command) word = artifact::posix_word(word);
  return fmt::format("{}:{}={}", kind, resource, join(command, " "));
}

bool is_for_plan(HostClient::ProbeMode mode) {
  return mode == HostClient::ProbeMode::plan || mode == HostClient::ProbeMode::plan_and_checks;
}

std::string option_for(HostClient::ProbeMode mode) {
  return is_for_plan(mode) ? "--dry-run" : "--status";
}

std::string setup_path(const Deployment::Host& host) {
  return "machines/" + host.group + "/prepare.sh";
}

/// Returns the call of that script, with the addresses that the hosts have reported.
Words setup_command(const Deployment::Host& host, const Scope& scope) {
  Words words = {setup_path(host)};
  for (const auto& [name, addresses] : scope.reported_addresses) {
    words.push_back("--addresses=" + name + "=" + join(Words(addresses.begin(), addresses.end()), ","));
  }
  return words;
}

}  // namespace

// --- Examining ---

Words HostClient::probe_entries(ProbeMode mode) const {
  if (host_.is_retired) return {};
  const auto& scope = hosts_.scope;
  const auto option = option_for(mode);
  auto entries = word_if(mode == ProbeMode::checks || mode == ProbeMode::plan_and_checks, "--checks");
  entries.push_back(probe_entry("setup", host_.group, concat({setup_command(host_, scope), {"--dry-run"}})));
  for (const auto* service : scope.services_on(name())) {
    // An option such as --init-volume requests a change, which a status would report as a difference.
    const auto options =
        mode == ProbeMode::checks
            ? Words{}
            : concat({hosts_.service_options(service->name, name()), hosts_.restoring_options(name())});
    entries.push_back(
        probe_entry("service", service->name, concat({{script_path(*service), option}, options})));
    if (is_for_plan(mode) && std::ranges::count(service->files, members_path(*service)) > 0) {
      entries.push_back(probe_entry("members", service->name, {members_path(*service), option}));
    }
  }
  if (const auto provision = hosts_.provision_command(name()); !provision.empty()) {
    entries.push_back(probe_entry("agent", host_.group, concat({provision, {option}})));
  }
  for (const auto& launcher : scope.cluster.launchers) {
    if (scope.host_of(launcher) == name()) {
      entries.push_back(probe_entry("launcher", launcher.name, hosts_.launch_command(launcher, {option})));
    }
  }
  return entries;
}

ReportAnswer HostClient::run_probe(const Words& entries) const {
  return call(Duration::query,
              {concat({{"probe", "", "", hosts_.release(name())}, entries}), hosts_.release_files(name())});
}

ReportAnswer HostClient::probe(ProbeMode mode, const std::optional<Locking>& locking) const {
  const auto& scope = hosts_.scope;
  auto files = is_for_plan(mode) ? hosts_.secret_files(name(), host_secrets(scope, host_)) : remote::Files{};
  if (!hosts_.is_machine(name())) {
    for (const auto& launcher : scope.cluster.launchers) {
      if (scope.host_of(launcher) == name()) {
        return call_launcher(launcher, {option_for(mode)}, std::move(files), {});
      }
    }
    return {Answer::success()};
  }

  files.merge(hosts_.release_files(name()));
  if (host_.os && mode == ProbeMode::checks) files.merge(installer_files());
  const auto lock = locking ? Words{hosts_.lock_owner, locking->breakable} : Words{"", ""};
  auto words = concat(
      {{"probe"}, hosts_.take_over_option(name()), lock, {hosts_.release(name())}, probe_entries(mode)});
  return call(locking ? Duration::locking : Duration::query, {std::move(words), std::move(files)});
}

ReportAnswer HostClient::list_containers() const {
  return run_probe({});
}

Words HostClient::status_entries(const Names& services) const {
  Words entries;
  for (const auto& name : services) {
    entries.push_back(probe_entry("service", name, {script_path(hosts_.scope.service(name)), "--status"}));
  }
  return entries;
}

ReportAnswer HostClient::probe_services(const Names& names) const {
  return run_probe(status_entries(names));
}

ReportAnswer HostClient::probe_launcher(const Launcher& launcher) const {
  if (launcher.is_local) return call_launcher(launcher, {"--status"}, {}, {});
  auto answer =
      run_probe({probe_entry("launcher", launcher.name, hosts_.launch_command(launcher, {"--status"}))});
  std::erase_if(answer.report.lines, [](const ReportLine& line) {
    return !std::holds_alternative<LauncherReport>(line) && !std::holds_alternative<WorkloadReport>(line);
  });
  return answer;
}

ReportAnswer HostClient::measure() const {
  return call(Duration::query, {{"measure"}});
}

NamesAnswer HostClient::find_secrets(const Names& names) const {
  const auto list = join({names.begin(), names.end()}, ",");
  return names_answer(read({concat({{"find_secrets", list}, hosts_.claims(name())})}), names);
}

CopiesAnswer HostClient::find_outdated(const std::vector<SecretCopy>& copies) const {
  const auto salt = platform::random_hex(32);
  Words words = {"digest_secrets", salt};
  std::map<std::string, SecretCopy> asked;  // by their words
  for (const auto& copy : copies) {
    words.push_back(fmt::format("{}:{}:{}", copy.kind, copy.user, copy.secret));
    asked[words.back()] = copy;
  }

  const auto answer = read({words});
  CopiesAnswer outdated{answer};
  for (const auto& line : split(answer.text, "\n")) {
    const auto parts = split(line, " ");  // the word and its digest
    const auto copy = parts.empty() ? asked.end() : asked.find(parts.front());
    if (copy != asked.end() && parts.back() != hosts_.digest_secret(salt, copy->second.secret)) {
      outdated.copies.push_back(copy->second);
    }
  }
  return outdated;
}

NamesAnswer HostClient::find_filled(const Names& storage) const {
  return names_answer(read({concat({{"find_filled"}, {storage.begin(), storage.end()}})}), storage);
}

NamesAnswer HostClient::connect(const Names& endpoints) const {
  const auto words = concat({{"connect"}, {endpoints.begin(), endpoints.end()}});
  return names_answer(read({words}, Duration::hint), endpoints);
}

// --- Files and packages ---

Answer HostClient::deliver(const Words& in_sync) const {
  return in_release("deliver", in_sync, hosts_.release_files(name()));
}

Answer HostClient::set_up() const {
  return in_release("run", setup_command(host_, hosts_.scope));
}

Answer HostClient::install_docker() const {
  return call(Duration::change,
              {{"run_script", setup_path(host_), "--docker"}, hosts_.release_files(name())});
}

Answer HostClient::provision_agent() const {
  return in_release("run", hosts_.provision_command(name()),
                    hosts_.secret_files(name(), agent_secrets(hosts_.scope, host_)));
}

Answer HostClient::prune_agent() const {
  return in_release("run", concat({hosts_.provision_command(name()), {"--prune"}}),
                    hosts_.secret_files(name(), agent_secrets(hosts_.scope, host_)));
}

Answer HostClient::retire() const {
  return in_release("run", {backend::retirement_script});
}

}  // namespace herdc::deploy
