#include "tools/cli/remote.h"

#include <fmt/format.h>

#include <ostream>

#include "compiler/formats/artifact/advice.h"
#include "compiler/images/source_context.h"
#include "compiler/model/topology/engines/launchers.h"
#include "compiler/pipeline/registry.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/git.h"
#include "compiler/support/platform/process.h"
#include "compiler/support/platform/streams.h"
#include "compiler/support/platform/summary_cache.h"
#include "tools/deploy/checkout/checkout.h"

namespace herdc::cli {
namespace {

/// Splits "NAME=VALUE". The value is empty if there is no `=`.
std::pair<std::string, std::string> split_assignment(const std::string& word) {
  const auto equals = word.find('=');
  return {word.substr(0, equals), equals == std::string::npos ? "" : word.substr(equals + 1)};
}

deploy::Overrides overrides_of(const Options& options) {
  const auto names = [](const deploy::Words& words) { return deploy::Names(words.begin(), words.end()); };
  const auto& given = options.remote;
  deploy::Overrides overrides{.changeable_volumes = names(options.changeable_volumes),
                              .skipped_gates = names(given.skipped_gates),
                              .skipped_route_checks = names(given.skipped_route_checks),
                              .started_services = names(given.started_services),
                              .discarded_containers = names(given.discarded_containers),
                              .broken_locks = names(given.broken_locks)};
  for (const auto& word : given.skipped_checks) overrides.skipped_checks.insert(split_assignment(word));
  return overrides;
}

/// Returns the services that the values of --adopt select. Fails for an unknown name.
Result<deploy::Names> find_adopting_services(const deploy::Deployment& cluster, const deploy::Words& values) {
  deploy::Names names;
  for (const auto& value : values) {
    if (value == "true") {
      for (const auto& service : cluster.services) {
        if (service.adopts) names.insert(service.name);
      }
    } else if (cluster.find_service(value) != nullptr) {
      names.insert(value);
    } else {
      return Failure{fmt::format("`--adopt`: unknown service or proxy `{}`", value)};
    }
  }
  return names;
}

/// Returns the only selected host that mounts a volume, for an --init-volume that names no host.
Result<deploy::Names> find_only_host(const deploy::Scope& scope, const std::string& volume) {
  deploy::Names hosts;
  for (const auto& host : scope.hosts) {
    for (const auto* service : scope.services_on(host)) {
      for (const auto& mount : deploy::mounts_on(*service, host)) {
        if (mount.volume == volume || mount.storage == volume) hosts.insert(host);
      }
    }
  }
  if (hosts.size() == 1) return hosts;
  return Failure{artifact::advice(
      "`--init-volume`: {0} `{1}`; name the host that has lost it, as in `--init-volume {2}:{1}`",
      hosts.empty() ? "no selected host mounts a volume" : "several hosts have a volume", volume,
      hosts.empty() ? "HOST" : *hosts.begin())};
}

deploy::Renderer::Style output_style(const Options& options, const Environment& environment) {
  const bool is_json = options.format == "json";
  const bool is_terminal =
      !is_json && platform::output_is_terminal() && environment.variable("TERM") != "dumb";
  return {.is_json = is_json,
          .is_verbose = options.verbose,
          .has_color = use_color(options, environment) && (is_terminal || options.color == Color::always),
          .is_live = is_terminal};
}

}  // namespace

Result<pipeline::Cluster*> select_cluster(pipeline::Compilation& compilation, const Options& options) {
  const auto& wanted = options.remote.cluster;
  if (wanted.empty() && compilation.clusters.size() == 1) return &compilation.clusters.front();
  std::vector<std::string> names;
  for (auto& cluster : compilation.clusters) {
    names.push_back(cluster.model[cluster.model.cluster].name);
    if (names.back() == wanted) return &cluster;
  }
  if (wanted.empty()) {
    return Failure{
        fmt::format("the project has several clusters; select {} with `--cluster`", enumerate(names, "or"))};
  }
  return Failure{
      fmt::format("unknown cluster `{}`; {}", wanted, suggest(wanted, names, "the clusters are").text)};
}

deploy::HistoryEntry history_entry(const Project& project, const Options& options, Environment& environment) {
  auto words = options.line;
  if (const auto count = options.remote.arguments.size(); count > 1) {
    words.resize(words.size() - count + 1);
    words.emplace_back("...");
  }
  auto entry = deploy::start_entry(join(words, " "));
  entry.commit = platform::commit_id(project.root, "HEAD", environment);
  entry.is_modified = !entry.commit.empty() && platform::is_modified(project.root, environment);
  return entry;
}

Status require_confirmable(const Options& options) {
  if (options.remote.yes || options.dry_run || platform::input_is_terminal()) return success();
  return Failure{"cannot ask for confirmation without a terminal; use `--yes` or `--dry-run`"};
}

Remote::Remote(const Options& options, Environment& environment)
    : output(environment.out, environment.err, output_style(options, environment)),
      options_(options.remote),
      environment_(environment),
      settings_{.parallel = options_.parallel,
                .wait_seconds = options_.wait.value_or(deploy::Settings{}.wait_seconds),
                .restart_id = options_.restart_id},
      ssh_{options_.ssh_options} {
  settings_.on_wait = emit;
  settings_.launch_wait_seconds = options_.wait;
  settings_.timeout_seconds = options_.timeout;
  for (const auto& word : options_.launch_options) {
    const auto [engine, option] = split_assignment(word);
    settings_.launch_options[engine].push_back(option);
  }
  for (const auto& word : options_.service_options) {
    const auto [service, option] = split_assignment(word);
    settings_.service_options[service].push_back(option);
  }
  scope_.only = {options_.only.begin(), options_.only.end()};
  scope_.prune = options_.prune;
  scope_.overrides = overrides_of(options);
  scope_.moved_volumes = {options.moved_volumes.begin(), options.moved_volumes.end()};
  scope_.restored_volumes = {options.restored_volumes.begin(), options.restored_volumes.end()};
  scope_.deleted_copies = {options_.deleted_copies.begin(), options_.deleted_copies.end()};
}

Result<deploy::Names> Remote::find_hosts(const std::vector<std::string>& patterns,
                                         std::string_view option) const {
  std::vector<std::string> expanded;
  for (const auto& pattern : patterns) {
    const auto lines = pattern.starts_with('@') ? platform::read_file(pattern.substr(1)) : pattern;
    if (!lines) return lines.failure();
    std::ranges::move(split(trim(*lines, "\n"), "\n"), std::back_inserter(expanded));
  }
  const auto hosts = deploy::select_hosts(cluster_, expanded);
  return hosts || patterns.empty() ? hosts
                                   : Failure{fmt::format("`{}`: {}", option, hosts.failure().message)};
}

Status Remote::select(const pipeline::Compilation& compilation, const pipeline::Cluster& cluster) {
  tree_ = &cluster.tree;
  cluster_ = backend::describe_deployment(
      {cluster.model, cluster.graph, cluster.images, compilation.sources, backend::engines()}, cluster.tree);
  output.set_hosts(cluster_.hosts);
  Status status = success();
  const auto hosts_of = [&](const std::vector<std::string>& patterns, std::string_view option) {
    const auto hosts = find_hosts(patterns, option);
    if (!hosts && status) status = hosts.failure();
    return hosts ? *hosts : deploy::Names{};
  };
  scope_.hosts = hosts_of(options_.hosts, "--limit");
  for (const auto& host : scope_.absent) scope_.hosts.erase(host);
  if (!options_.take_over.empty()) scope_.take_over = hosts_of(options_.take_over, "--take-over");
  for (const auto& word : options_.new_hosts) {
    const auto [pattern, fingerprint] = split_assignment(word);
    for (const auto& host : hosts_of({pattern}, "--accept-new-host")) new_hosts_[host] = fingerprint;
  }
  settings_.provision_options.clear();
  for (const auto& word : options_.provision_options) {
    const auto [pattern, option] = split_assignment(word);
    for (const auto& host : hosts_of({pattern}, "--provision-option")) {
      settings_.provision_options[host].push_back(option);
    }
  }
  for (const auto& [name, words] : settings_.service_options) {
    if (cluster_.find_service(name) == nullptr) {
      return Failure{fmt::format("`--service-option`: unknown service, job or proxy `{}`", name)};
    }
  }
  if (!options_.launch_host.empty()) {
    const auto hosts = hosts_of({options_.launch_host}, "--launch-host");
    for (auto& launcher : cluster_.launchers) {
      if (schema::traits_of(launcher.engine).uses_mesos) launcher.hosts.assign(hosts.begin(), hosts.end());
    }
  }
  return status ? resolve_overrides() : status;
}

Status Remote::resolve_overrides() {
  const auto adopting = find_adopting_services(cluster_, options_.adopting_services);
  if (!adopting) return adopting.failure();
  scope_.overrides.adopting_services = *adopting;

  for (const auto& word : options_.empty_volumes) {
    const auto colon = word.find(':');
    const bool has_host = colon != std::string::npos && !word.starts_with('/');
    const auto volume = has_host ? word.substr(colon + 1) : word;
    const auto hosts =
        has_host ? find_hosts({word.substr(0, colon)}, "--init-volume") : find_only_host(scope_, volume);
    if (!hosts) return hosts.failure();
    for (const auto& host : *hosts) scope_.overrides.empty_volumes.emplace(host, volume);
  }
  return success();
}

std::optional<deploy::Identities> Remote::identify(const deploy::Names& dispensable, bool has_limit_option,
                                                   const deploy::Names& lost) {
  const auto emit_with_hint = [&](deploy::Event event) {
    if (event.type == deploy::Event::Type::error && event.is_unreachable) {
      if (has_limit_option && scope_.hosts.size() > 1) {
        event.details.push_back(
            artifact::advice("To continue without it, pass `--limit {}`.", "!" + event.host));
      }
      if (auto offer = deploy::offer_restore(cluster_, event.host); !offer.empty()) {
        event.details.push_back(std::move(offer));
      }
    }
    emit(event);
  };
  auto reports = deploy::identify_hosts(hosts(), emit_with_hint, dispensable, lost);
  if (!reports) return reports;
  for (const auto& host : cluster_.hosts) {
    if (!scope_.hosts.contains(host.name)) continue;
    const bool has_answered = reports->contains(host.name);
    if (has_answered && !(host.is_retired && reports->at(host.name).is_new)) continue;
    if (!has_answered && host.is_retired) scope_.unretired.insert(host.name);
    reports->erase(host.name);
    scope_.hosts.erase(host.name);
    scope_.absent.insert(host.name);
  }
  return reports;
}

Status Remote::open() {
  if (transport_) return success();
  const bool uses_ssh =
      std::ranges::any_of(cluster_.hosts, [](const auto& host) { return !host.ssh.is_local; });
  if (uses_ssh && !platform::is_installed("ssh", environment_.variable("PATH").value_or("/usr/bin:/bin"))) {
    return Failure{"`ssh` was not found; install it with `apt-get install openssh-client`"};
  }
  interrupts_.emplace();
  if (!options_.sudo_password_file.empty()) {
    output.flush();
    const auto password = remote::read_password(options_.sudo_password_file, "Sudo");
    if (!password) return password.failure();
    ssh_.sudo_password = split(*password, "\n").front();
  }
  transport_.emplace(ssh_);
  return success();
}

Status Remote::accept_host_keys() {
  for (const auto& host : cluster_.hosts) {
    if (!new_hosts_.contains(host.name) || host.ssh.is_local) continue;
    Wait wait(emit, host.name, "fetching the host key");
    const auto key = remote::fetch_host_key(host.ssh, ssh_);
    wait.set_activity("");
    if (!key) return Failure{host.name + ": " + key.failure().message};
    const auto fact = fmt::format("{} presents the {} host key {}", host.name, key->type, key->fingerprint);
    if (const auto& expected = new_hosts_.at(host.name); !expected.empty()) {
      if (expected != key->fingerprint) return Failure{fmt::format("{}, and not {}", fact, expected)};
    } else if (!platform::input_is_terminal()) {
      return Failure{artifact::advice(
          "{}; verify it on that machine, and pass `--accept-new-host {}=FINGERPRINT`", fact, host.name)};
    } else if (!confirm(fact + ". Trust it?")) {
      return Failure{fmt::format("the host key of {} was not accepted", host.name)};
    }
    if (auto trusted = remote::trust_host_key(host.ssh, ssh_, *key); !trusted) return trusted;
    emit(Event::output(fact + ", which is now trusted").on(host.name));
  }
  return success();
}

bool Remote::confirm(const std::string& question) {
  output.flush();
  const auto asked = Clock::now();
  const auto answer = to_lower(trim(platform::prompt(printable(question) + " [y/N]: ")));
  time_asking_ += Clock::now() - asked;
  return answer == "y" || answer == "yes";
}

int Remote::exit_status(bool succeeded) {
  if (succeeded) return exit_success;
  return platform::InterruptCounter::count() > 0 ? platform::interrupted_status : exit_findings;
}

// --- Opening a project ---

namespace {

/// Compiles `project` again, with the builds that `builds` selects for each of `clusters`.
Status recompile_with(deploy::SignedBuilds& builds, const std::vector<pipeline::Cluster*>& clusters,
                      Project& project, std::unique_ptr<CompiledProject>& run, const Options& options,
                      Environment& environment) {
  auto lock = run->compilation.lowered.lock;
  for (auto* cluster : clusters) {
    const auto hashed = image::hash_checkout(cluster->model, cluster->graph, *project.files, cluster->images);
    if (!hashed) return hashed;
    lock.builds[cluster->tree.name] = builds.select(*cluster, cluster->model.builds);
  }
  deploy::replace_lock_in_memory(project, lock);
  run = compile_project(project, options, environment);
  if (!run->sink.has_errors()) return success();
  show_diagnostics(*run, options, environment);
  return Failure{"the project does not compile with its signed builds"};
}

/// A compiled project with the connections to its selected cluster.
class RemoteProject {
 public:
  RemoteProject(const Options& options, Environment& environment)
      : options_(options), environment_(environment) {}

  int run(bool needs_builds, const RemoteCommand& command) {
    project_ = open_project(options_.file, environment_);
    if (!project_) return exit_fatal;
    if (needs_builds) {  // they are compared with the build contexts
      project_->files =
          platform::with_summary_cache(std::move(project_->files), project_->root, environment_);
    }
    Wait wait(remote_.emit, "", "compiling the project");
    run_ = compile_project(*project_, options_, environment_);
    wait.set_activity("");
    if (run_->sink.has_errors()) return show_diagnostics(*run_, options_, environment_), exit_fatal;
    auto status = select();
    if (status) status = remote_.open();
    if (status && needs_builds) status = use_signed_builds();
    return status ? command(*project_, *cluster_, remote_)
                  : report_fatal(status.failure().message, environment_);
  }

 private:
  Status select() {
    const auto cluster = select_cluster(run_->compilation, options_);
    if (!cluster) return cluster.failure();
    cluster_ = *cluster;
    return remote_.select(run_->compilation, *cluster_);
  }

  Status use_signed_builds() {
    const auto signers = deploy::read_signers(*project_);
    if (!signers) return signers.failure();
    if (!*signers) return success();
    deploy::SignedBuilds builds(**signers, cluster_->model.project_id);
    builds.add_from(remote_.hosts());
    const Wait wait(remote_.emit, "", deploy::hashing_activity);
    const auto status = recompile_with(builds, {cluster_}, *project_, run_, options_, environment_);
    return status ? select() : status;
  }

  const Options& options_;
  Environment& environment_;
  std::optional<Project> project_;
  std::unique_ptr<CompiledProject> run_;
  pipeline::Cluster* cluster_ = nullptr;  ///< owned by `run_`
  Remote remote_{options_, environment_};
};

}  // namespace

int with_remote(const Options& options, Environment& environment, const RemoteCommand& command) {
  return RemoteProject(options, environment).run(false, command);
}

int with_deployed_builds(const Options& options, Environment& environment, const RemoteCommand& command) {
  return RemoteProject(options, environment).run(true, command);
}

Status add_signed_builds(Project& project, std::unique_ptr<CompiledProject>& run, const Options& options,
                         Environment& environment) {
  const auto signers = deploy::read_signers(project);
  if (!signers) return signers.failure();
  if (!*signers) return success();

  deploy::SignedBuilds builds(**signers, run->compilation.lock.project_id);
  std::vector<pipeline::Cluster*> clusters;
  for (auto& cluster : run->compilation.clusters) {
    clusters.push_back(&cluster);
    if (const auto own = platform::read_file(deploy::signed_builds_path(cluster.tree.name))) {
      builds.add(*own);
      continue;
    }
    Remote remote(options, environment);
    auto status = remote.select(run->compilation, cluster);
    if (status) status = remote.open();
    if (!status) return status;
    if (builds.add_from(remote.hosts()).empty()) {
      environment.err << fmt::format(
          "warning: no host of {} can be reached, so its signed builds are unknown\n", cluster.tree.name);
    }
  }
  const platform::InterruptCounter interrupts;
  return recompile_with(builds, clusters, project, run, options, environment);
}

}  // namespace herdc::cli
