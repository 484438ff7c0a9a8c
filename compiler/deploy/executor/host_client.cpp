#include "compiler/deploy/executor/host_client.h"

#include <fmt/format.h>

#include <ostream>

#include "compiler/backend/api/route_table_file.h"
#include "compiler/deploy/executor/waits/operation_wait.h"
#include "compiler/formats/artifact/shell_words.h"
#include "compiler/model/topology/servers.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/random.h"

namespace herdc::deploy {
namespace {

constexpr const char* acme_seconds = "30";   ///< the wait for the first certificates of a proxy
constexpr const char* route_seconds = "30";  ///< the wait for a route to have a healthy server

/// The limits of an answer that has sources, which include the project's copied files.
constexpr platform::ProgramLimits limits_for_sources{.output_bytes = 256u << 20};
constexpr platform::ProgramLimits limits_for_images{.output_bytes = std::size_t{32} << 30};

ReportAnswer answer_of(int status, HostReport report, std::string log) {
  Answer answer{status, std::move(log)};
  for (const auto& line : report.lines) {
    const auto& common = common_part(line);
    const auto& problem = answer.is_waiting() ? common.waiting : common.error;
    if (!problem.empty()) answer.problem = problem;
    answer.notes.insert(answer.notes.end(), common.notes.begin(), common.notes.end());
  }
  if (const auto* holder = report.find<LockReport>(); holder != nullptr && status == status_locked) {
    answer.lock_holder = *holder;
  }
  if (const auto* owner = report.find<IdentityReport>()) answer.is_claimable = owner->claimable;
  return {std::move(answer), std::move(report)};
}

/// Redacts the members of a report that have free text.
void redact(HostReport& report, const Hosts& hosts) {
  const auto hide = [&](std::string& text) { text = hosts.redact(text); };
  for (auto& line : report.lines) {
    auto& common = common_part(line);
    hide(common.error);
    hide(common.waiting);
    std::ranges::for_each(common.changes, hide);
    std::ranges::for_each(common.notes, hide);
    if (auto* workload = std::get_if<WorkloadReport>(&line)) {
      hide(workload->summary);
      std::ranges::for_each(workload->drift, hide);
    }
  }
}

ReportAnswer parse_answer(const Result<platform::ProgramResult>& result) {
  if (!result) return {{.log = result.failure().message}};
  auto report = parse_report(result->output);
  if (!report) return {{.log = report.failure().message}};
  return answer_of(result->exit_code, std::move(*report), result->errors);
}

ServiceAnswer service_answer(const ReportAnswer& answer) {
  const auto* line = answer.report.find<ServiceReport>();
  return {answer, line == nullptr ? std::nullopt : std::optional(*line)};
}

RoutesAnswer routes_answer(const ReportAnswer& answer) {
  const auto* line = answer.report.find<RoutesReport>();
  return {answer, line == nullptr ? std::nullopt : std::optional(line->notes)};
}

NamesAnswer names_answer(const TextAnswer& answer, const Names& asked) {
  NamesAnswer selection{answer};
  for (const auto& line : split(answer.text, "\n")) {
    if (asked.contains(line)) selection.names.insert(line);
  }
  return selection;
}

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

std::string script_path(const Deployment::Service& service) {
  return "core/" + service.name + ".sh";
}

std::string members_path(const Deployment::Service& service) {
  return "core/" + service.name + "-members.sh";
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

/// Returns `prefix` before each of `values`.
Words prefixed(const std::string& prefix, Words values) {
  for (auto& value : values) value.insert(0, prefix);
  return values;
}

Words word_if(bool condition, const char* word) {
  return condition ? Words{word} : Words{};
}

Words job_options(const HostClient::JobRun& run) {
  return concat({word_if(run.is_dry_run, "--dry-run"), {"--"}, run.arguments});
}

remote::File entry_file(const HistoryEntry& entry) {
  return {json::write_line(to_json(entry))};
}

remote::File one_per_line(const Names& names) {
  remote::File file;
  for (const auto& name : names) file.bytes += name + "\n";
  return file;
}

}  // namespace

std::string Answer::reason() const {
  if (!problem.empty()) return problem;
  const auto text = trim(log, "\n");
  return text.empty() ? fmt::format("the script exited with status {}", status) : std::string(text);
}

// --- Sending commands ---

HostClient HostClient::tolerating(int interrupts) const {
  auto client = *this;
  client.tolerated_interrupts_ = interrupts;
  return client;
}

HostClient HostClient::with_options(Words options) const {
  auto client = *this;
  client.script_options_ = std::move(options);
  return client;
}

std::chrono::seconds HostClient::time_limit(Duration duration) const {
  using namespace std::chrono_literals;
  const auto& settings = hosts_.settings;
  if (settings.timeout_seconds) return std::chrono::seconds(*settings.timeout_seconds);

  const auto for_waits = 10 * std::chrono::seconds(settings.wait_seconds);
  auto for_query = 120s + std::chrono::seconds(hosts_.scope.cluster.services.size());
  for (const auto& launcher : hosts_.scope.cluster.launchers) {
    for_query += std::chrono::seconds(launcher.workloads.size());
  }
  for (const auto* service : hosts_.scope.services_on(name())) {
    for_query += std::chrono::seconds(service->check_seconds);  // a check that hangs must not fail the report
  }
  switch (duration) {
    case Duration::hint:
      return 20s;
    case Duration::query:
      return for_query;
    case Duration::locking:
      // A lock is granted once the running step of its last holder has ended. See runtime/deploy/lock.sh.
      return for_query + 15min;
    case Duration::change:
      return 1h + for_waits;
    case Duration::job:
      // A job may have no time limit, and a launcher waits for each of its jobs and tasks.
      return 24h + for_waits;
    case Duration::transfer:
      return 7 * 24h;
  }
  HERDC_UNREACHABLE("each duration has a time limit");
}

remote::Command HostClient::limited(Duration duration, remote::Command command) const {
  command.limits.time = time_limit(duration);
  command.tolerated_interrupts = tolerated_interrupts_;
  return command;
}

Result<platform::ProgramResult> HostClient::send(remote::Command command, const LogHandler& on_log,
                                                 bool is_local) const {
  OperationWait wait(hosts_, name(), command);
  std::string output, log;
  if (on_log) {
    command.on_line = [&](bool is_stderr, std::string_view line) {
      if (is_stderr && wait.read_progress(line)) return;
      (is_stderr ? log : output).append(line).append("\n");
      platform::keep_end_of_log(log);
      if (is_stderr) on_log(hosts_.redact(std::string(line)));
    };
  }
  auto result =
      is_local ? hosts_.run_locally(name(), std::move(command)) : hosts_.run(name(), std::move(command));
  if (result) *result = {result->exit_code, output + result->output, log + without_progress(result->errors)};
  return result;
}

ReportAnswer HostClient::call(Duration duration, remote::Command command) const {
  // Progress arrives only if the answer is read line by line, which limits the length of a report.
  const bool has_progress = duration == Duration::change || duration == Duration::job;
  const auto on_log = has_progress ? LogHandler([](std::string_view) {}) : LogHandler();
  return parse_answer(send(limited(duration, std::move(command)), on_log));
}

TextAnswer HostClient::read(remote::Command command, Duration duration) const {
  auto result = send(limited(duration, std::move(command)), {});
  if (!result) return {{.log = result.failure().message}};
  if (result->exit_code != 0) return {{result->exit_code, result->errors}};
  return {Answer::success(), std::move(result->output)};
}

ReportAnswer HostClient::in_release(const std::string& operation, const Words& arguments,
                                    remote::Files files) const {
  return call(Duration::change, {concat({{operation, hosts_.release(name())}, arguments}), std::move(files)});
}

// --- Ownership and the lock ---

IdentityAnswer HostClient::identify() const {
  // A host outside the scope is not taken over, so it must already belong to this deployment.
  const auto claim = hosts_.scope.hosts.contains(name()) ? hosts_.take_over_option(name()) : Words{};
  const auto answer = call(Duration::query, {concat({{"identify"}, claim, hosts_.claims(name())})});
  if (const auto* identity = answer.report.find<IdentityReport>()) return {answer, *identity};
  return {answer.ok() ? Answer::failure("the host did not report its identity") : Answer(answer)};
}

Answer HostClient::take_over() const {
  return call(Duration::change, {concat({{"take_over"}, hosts_.claims(name())})});
}

Answer HostClient::lock(const Locking& locking) const {
  return call(Duration::locking,
              {concat({{"lock"}, hosts_.take_over_option(name()), {hosts_.lock_owner, locking.breakable}})});
}

Answer HostClient::renew_lock() const {
  return call(Duration::query, {{"renew_lock"}});
}

Answer HostClient::unlock(const Records& records) const {
  remote::Files files;
  if (!records.record.empty()) files["record"] = {records.record};
  if (!records.builds.empty()) files["builds"] = {records.builds};
  if (!records.revision.empty()) files["revision"] = {records.revision};
  if (records.entry) {
    files["entry"] = entry_file(*records.entry);
    files["sources"] = {records.sources};
  }
  return call(Duration::query, {{"unlock"}, std::move(files)});
}

// --- The deployment record and the history ---

TextAnswer HostClient::read_record() const {
  return read({.words = concat({{"record"}, hosts_.claims(name())}), .limits = limits_for_sources});
}

TextAnswer HostClient::read_revision() const {
  return read({.words = concat({{"revision"}, hosts_.claims(name())}), .limits = limits_for_sources});
}

Answer HostClient::store_revision(const std::string& revision) const {
  remote::Files files;
  files["revision"] = {revision};
  return call(Duration::query, {{"store_revision"}, std::move(files)});
}

TextAnswer HostClient::read_history() const {
  return read({{"read_log"}});
}

TextAnswer HostClient::read_sources(const std::string& digest) const {
  return read({.words = {"read_log", digest}, .limits = limits_for_sources});
}

Answer HostClient::append_to_history(const HistoryEntry& entry) const {
  return call(Duration::query, {{"log_command"}, {{"entry", entry_file(entry)}}});
}

TextAnswer HostClient::read_signed_builds() const {
  return read({{"builds"}});
}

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
  auto files = is_for_plan(mode) ? hosts_.secret_files(host_secrets(scope, host_)) : remote::Files{};
  if (!hosts_.is_machine(name())) {
    for (const auto& launcher : scope.cluster.launchers) {
      if (scope.host_of(launcher) == name()) {
        return call_launcher(launcher, {option_for(mode)}, std::move(files), {});
      }
    }
    return {Answer::success()};
  }

  files.merge(hosts_.release_files(name()));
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
                    hosts_.secret_files(agent_secrets(hosts_.scope, host_)));
}

Answer HostClient::prune_agent() const {
  return in_release("run", concat({hosts_.provision_command(name()), {"--prune"}}),
                    hosts_.secret_files(agent_secrets(hosts_.scope, host_)));
}

Answer HostClient::retire() const {
  return in_release("run", {backend::retirement_script});
}

// --- Images ---

PullAnswer HostClient::pull(const DeliverImages& delivery) const {
  Words words;
  Names secrets;
  for (const auto* service : delivery.services) {
    const bool awaits_data = delivery.awaiting_data.contains(service->name);
    words.push_back(service->name);
    if (delivery.references_by_service.contains(service->name)) {
      for (const auto& reference : delivery.references_by_service.at(service->name)) {
        words.push_back("--image=" + reference);
      }
    }
    words = concat({words, hosts_.service_options(service->name, name()),
                    awaits_data ? hosts_.moving_options(name()) : Words{}});
    secrets.insert(service->secrets.begin(), service->secrets.end());
  }
  const auto answer = in_release("pull", words, hosts_.secret_files(secrets));
  PullAnswer pulled{answer};
  for (const auto* image : answer.report.all<ImageReport>()) pulled.missing[image->resource] = image->summary;
  return pulled;
}

LayersAnswer HostClient::count_layers(const Words& layers) const {
  const auto answer = read({concat({{"count_layers"}, layers})});
  return {answer, std::min<std::size_t>(parse_integer(trim(answer.text, "\n")).value_or(0), layers.size())};
}

Answer HostClient::begin_build() const {
  return call(Duration::change, {{"begin_build"}});
}

Answer HostClient::end_build() const {
  return call(Duration::change, {{"end_build"}});
}

Answer HostClient::load_image(ByteStream archive) const {
  return call(Duration::change, {.words = {"load", hosts_.release(name())}, .input = std::move(archive)});
}

NamesAnswer HostClient::find_images(const Names& ids) const {
  return names_answer(read({concat({{"find_images"}, {ids.begin(), ids.end()}})}), ids);
}

Answer HostClient::save_image(const std::string& id, std::ostream& base64) const {
  Wait wait(hosts_.settings.on_wait, name(), "downloading an image from the host");
  std::uint64_t received = 0;
  std::string log;
  const auto on_line = [&](bool is_stderr, std::string_view line) {
    if (is_stderr) {
      log = line;
    } else {
      base64 << line << '\n';
      received += line.size();
      wait.set_bytes(received);
    }
  };
  const remote::Command command{.words = {"save_image", id}, .on_line = on_line, .limits = limits_for_images};
  const auto result = hosts_.run(name(), limited(Duration::change, command));
  return result ? Answer{result->exit_code, log} : Answer{.log = result.failure().message};
}

Answer HostClient::remove_old_images() const {
  return in_release("collect_images", {});
}

// --- Services ---

Words HostClient::update_options(const Service& service) const {
  // The gate's wait is short, because the next round repeats a step that it refuses.
  return concat({{fmt::format("--wait={}", hosts_.settings.wait_seconds), "--gate-wait=2"},
                 hosts_.service_options(service.name, name()),
                 script_options_,
                 word_if(service.is_ensemble, "--require-peers")});
}

remote::Files HostClient::secrets_for(const Script& script) const {
  return script.is_deployed ? remote::Files{} : hosts_.secret_files(script.service.secrets);
}

ServiceAnswer HostClient::run_script(const Script& script, const Words& options,
                                     remote::Files secrets) const {
  const auto operation = script.is_deployed ? "run_deployed" : "run";
  const auto target = script.is_deployed ? script.service.name : script_path(script.service);
  return service_answer(in_release(operation, concat({{target}, options}), std::move(secrets)));
}

ServiceAnswer HostClient::update(const Script& script, Surge surge, HealthWait wait) const {
  const auto& service = script.service;
  const auto options = concat({update_options(service), word_if(surge.is_kept, "--keep-surge"),
                               word_if(wait == HealthWait::brief, "--trial=brief"),
                               word_if(wait == HealthWait::none, "--trial=start"),
                               word_if(wait == HealthWait::resumed, "--trial=judge")});
  if (script.is_deployed) return run_script(script, options);
  return service_answer(
      call(service.job ? Duration::job : Duration::change,
           {concat({{"update", hosts_.release(name()), service.name}, options}), secrets_for(script)}));
}

Answer HostClient::revert(const Service& service) const {
  return in_release("revert", concat({{service.name}, update_options(service)}), secrets_for({service}));
}

ServiceAnswer HostClient::start_surge(const Script& script) const {
  return run_script(script, concat({update_options(script.service), {"--surge"}}), secrets_for(script));
}

Answer HostClient::end_surge(const Script& script) const {
  return run_script(script, {"--end-surge"});
}

ServiceAnswer HostClient::service_status(const Script& script) const {
  return run_script(script, {"--status"});
}

ServiceAnswer HostClient::member_status(const Service& service) const {
  return service_answer(call(Duration::query, {{"member", hosts_.release(name()), service.name}}));
}

Answer HostClient::change_members(const Service& service) const {
  return in_release("run", {members_path(service)});
}

Answer HostClient::keep_stopped(const Service& service) const {
  return run_script({.service = service, .is_deployed = true}, {"--stop"});
}

Answer HostClient::stop_service(const std::string& service) const {
  return in_release("stop", concat({{host_.group, service}, hosts_.gate_option(service)}));
}

Answer HostClient::start_stopped(const std::string& service) const {
  const auto wait = fmt::format("--wait={}", hosts_.settings.wait_seconds);
  return in_release("run_deployed", concat({{service, wait}, hosts_.service_options(service, name())}));
}

Answer HostClient::withdraw(const Service& service) const {
  return call(Duration::change, {{"withdraw", service.name}});
}

Answer HostClient::remove_service(const std::string& service) const {
  return in_release("remove", concat({{host_.group, service}, hosts_.gate_option(service)}));
}

Answer HostClient::end_adoptions(AdoptionEnd end) const {
  constexpr std::array arguments = {"commit", "completed", "restore"};  // in the order of `AdoptionEnd`
  return call(Duration::change, {{"end_adoptions", arguments.at(static_cast<std::size_t>(end))}});
}

Answer HostClient::prune_adopted(const Words& containers) const {
  return call(Duration::change, {concat({{"prune_adopted"}, containers})});
}

// --- Proxies ---

RoutesAnswer HostClient::routes(const std::string& proxy) const {
  return routes_answer(call(Duration::change, {{"routes", proxy}}));
}

RoutesAnswer HostClient::await_routes(const std::string& proxy, const Names& backends) const {
  return routes_answer(call(
      Duration::change, {concat({{"routes", proxy, route_seconds}, {backends.begin(), backends.end()}})}));
}

Answer HostClient::await_certificates(const Service& proxy) const {
  return call(Duration::change, {{"certificates", proxy.name, acme_seconds}});
}

Answer HostClient::drain(const Draining& draining) const {
  Words words = {"drain", fmt::format("--wait={}", hosts_.settings.wait_seconds), join(draining.peers, ",")};
  for (const auto& [server, endpoints] : draining.servers) {
    words.push_back(endpoints.empty() ? server : server + "=" + join(endpoints, ","));
  }
  Names tables;
  for (const auto& proxy : draining.next_proxies) tables.insert(backend::route_table_path(proxy));
  return call(Duration::change, {std::move(words), hosts_.generated(tables)});
}

ResumeAnswer HostClient::resume(const Resumption& resumption) const {
  const int seconds = resumption.awaits_checks ? hosts_.settings.wait_seconds : 0;
  Words words = {"resume", std::to_string(seconds)};
  if (resumption.servers != Servers::untouched) {
    words.emplace_back(resumption.servers == Servers::updated ? "updated" : "failed");
  }
  return {call(Duration::change, {std::move(words)})};
}

Answer HostClient::restore_routes(const Words& servers) const {
  return call(Duration::change, {concat({{"restore_routes"}, servers})});
}

Answer HostClient::hand_over(const Words& proxies) const {
  return call(Duration::change,
              {concat({{"hand_over", std::to_string(hosts_.settings.wait_seconds)}, proxies})});
}

Answer HostClient::hold(const std::string& proxy, const Names& patterns) const {
  return call(Duration::change, {concat({{"hold", proxy}, {patterns.begin(), patterns.end()}})});
}

Answer HostClient::end_holds(const std::string& proxy) const {
  return call(Duration::change, {{"end_holds", proxy}});
}

Answer HostClient::await_reload(const std::string& proxy) const {
  return call(Duration::change, {{"await_reload", proxy}});
}

Answer HostClient::exclude(const Service& proxy, const Names& drained) const {
  const auto seconds = std::to_string(hosts_.settings.wait_seconds);
  return call(
      Duration::change,
      {concat({{"exclude", seconds, proxy.name, proxy.virtual_address}, {drained.begin(), drained.end()}})});
}

// --- Launchers and jobs ---

ReportAnswer HostClient::call_launcher(const Launcher& launcher, const Words& arguments,
                                       remote::Files secrets, const LogHandler& on_log) const {
  auto command = limited(Duration::job, {.words = {}, .files = std::move(secrets)});
  if (launcher.is_local) {
    command.words = hosts_.launch_command(launcher, concat({{"--json"}, arguments}));
    command.files.merge(hosts_.local_files(launcher));
  } else {
    command.words = concat(
        {{"launch", hosts_.release(name()), launcher.name}, hosts_.launch_command(launcher, arguments)});
  }

  auto answer = parse_answer(send(std::move(command), on_log, launcher.is_local));
  if (!launcher.is_local) return answer;  // the host script has redacted it
  redact(answer.report, hosts_);
  return answer_of(answer.status, std::move(answer.report), hosts_.redact(answer.log));
}

ReportAnswer HostClient::change_workloads(const Launcher& launcher, const Words& options,
                                          const LogHandler& on_log) const {
  return call_launcher(launcher, options, hosts_.secret_files(launcher_secrets(hosts_.scope, launcher)),
                       on_log);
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
  if (!result) return {.log = result.failure().message};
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

// --- Alerts ---

Answer HostClient::notify(const Words& arguments) const {
  const auto& alerts = hosts_.scope.cluster.alerts.value();
  return call(Duration::hint, {concat({{"notify", "15", alerts.notifier}, alerts.command, arguments})});
}

Answer HostClient::test_alerts(std::chrono::seconds limit) const {
  const auto& alerts = hosts_.scope.cluster.alerts.value();
  return call(Duration::change,
              {concat({{"test_alerts", std::to_string(limit.count()), alerts.notifier}, alerts.command})});
}

// --- Maintenance ---

Answer HostClient::mark(HostState state, bool is_temporary) const {
  const auto* drained = is_temporary ? "temporary" : "drained";
  return call(Duration::change, {{"mark", state == HostState::drained ? drained : "serving"}});
}

Answer HostClient::reboot(const Reboot& reboot) const {
  return call(Duration::change, {concat({{"reboot"}, word_if(reboot.upgrades, "--upgrade")})});
}

Answer HostClient::confirm_boot(System system) const {
  return call(Duration::change,
              {{"rebooted", hosts_.lock_owner, system == System::reinstalled ? "--reinstalled" : ""}});
}

remote::Files HostClient::installer_files() const {
  const auto& cluster = hosts_.scope.cluster;
  Names stateless;
  for (const auto& service : cluster.services) {
    if (!service.keeps_data && !service.is_replicated) stateless.insert(service.name);
  }
  remote::Files files = {{"stateless", one_per_line(stateless)},
                         {"task-paths", one_per_line(host_.is_agent ? cluster.task_paths : Names{})},
                         {"kept-files", one_per_line(cluster.secret_paths)}};
  for (auto& [path, file] :
       hosts_.generated({topology::install_script, topology::install_settings(host_.group)})) {
    files["herd" + path.substr(path.rfind('/'))] = std::move(file);
  }
  return files;
}

ReportAnswer HostClient::check_reinstallation() const {
  return call(Duration::change, {{"check_reinstall"}, installer_files()});
}

Answer HostClient::reinstall() const {
  return call(Duration::change, {{"reinstall"}, installer_files()});
}

TextAnswer HostClient::read_os_checksums(const Deployment::OperatingSystem& os) const {
  return read({{"read_os", os.publisher}});
}

Answer HostClient::fetch_os(const Download& download) const {
  return call(Duration::change, {{"fetch_os", download.url}, {{"SHA256SUMS", {download.checksums}}}});
}

}  // namespace herdc::deploy
