#include <fmt/format.h>

#include <algorithm>
#include <ostream>
#include <sstream>

#include "compiler/cli/commands.h"
#include "compiler/cli/lock_steps.h"
#include "compiler/cli/remote.h"
#include "compiler/cli/restoration.h"
#include "compiler/deploy/executor/images.h"
#include "compiler/deploy/executor/local_history.h"
#include "compiler/deploy/executor/session.h"
#include "compiler/model/topology/architectures.h"
#include "compiler/model/views.h"
#include "compiler/output/paths.h"
#include "compiler/output/write.h"
#include "compiler/support/base/overlay_file_system.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/process.h"
#include "compiler/tools/pin/builds.h"
#include "compiler/tools/pin/update_lock.h"

namespace herdc::cli {
namespace {

using schema::BlockType;

/// Returns the contents of herd.lock and of each generated directory's manifest, by the path to commit.
std::map<std::string, std::string> read_tracked_files(const Project& project, const Options& options,
                                                      Environment& environment) {
  std::map<std::string, std::string> contents;
  if (auto lock = project.files->read(std::string(pipeline::lock_file), output::max_file_bytes)) {
    contents[path_in(project, pipeline::lock_file)] = std::move(*lock);
  }
  const auto directory = output_directory(project, options);
  const auto files = environment.open(directory);
  const auto trees = files ? (*files)->list("") : Result<std::vector<std::string>>(files.failure());
  for (const auto& tree : trees ? *trees : std::vector<std::string>{}) {
    if (auto manifest = (*files)->read(join_path(tree, output::manifest_name), output::max_file_bytes)) {
      contents[fmt::format("{}/{}/", directory, tree)] = std::move(*manifest);
    }
  }
  return contents;
}

/// Returns whether the generated directory of `cluster` has the files that `herdc build` would write.
bool is_generated(const Project& project, const pipeline::Cluster& cluster, const Options& options) {
  DiagnosticSink conflicts;
  auto report = output::plan_tree(cluster.tree, facts_of(project, cluster),
                                  output_directory(project, options), conflicts);
  if (!report || report->interrupted || conflicts.has_errors()) return false;
  report->changes.modes.clear();  // git does not track them, and they depend on the umask
  return report->changes.nothing();
}

/// Returns a copy of `environment` that prints everything to `stream`.
Environment redirected(const Environment& environment, std::ostream& stream) {
  return {stream,           stream,          environment.terminal, environment.variable,
          environment.open, environment.run, environment.seconds};
}

/// Returns whether a pin is missing, even if the error is suppressed.
bool lacks_pins(const CompiledProject& run) {
  return std::ranges::any_of(run.compilation.clusters,
                             [](const auto& cluster) { return !cluster.images.missing_pins.empty(); }) ||
         std::ranges::any_of(run.sink.sorted(), [](const auto& diagnostic) {
           return diagnostic.code.number == catalog::missing_pin.code.number ||
                  diagnostic.code.number == catalog::unresolved_host.code.number ||
                  diagnostic.code.number == catalog::unlocked_package.code.number;
         });
}

/// Fails unless each of `names` is that of a declaration of one of the `kinds`, which `noun` describes.
Status check_names(const model::Model& model, const std::vector<std::string>& names,
                   std::initializer_list<BlockType> kinds, std::string_view option, std::string_view noun) {
  std::vector<std::string> known;
  for (const auto kind : kinds) {
    for (const auto id : model.of_kind(kind)) known.push_back(model[id].name);
  }
  for (const auto& name : names) {
    if (std::ranges::find(known, name) == known.end()) {
      return Failure{fmt::format(
          "`{}`: unknown {} `{}`; {}", option, noun, name,
          known.empty() ? "the cluster has none" : suggest(name, known, "possible values are").text)};
    }
  }
  return success();
}

/// Brings herd.lock, the generated files and the images up to date, and deploys them. Each step prints its
/// errors and returns false on failure.
class DeployCommand {
 public:
  DeployCommand(Project& project, Remote& remote, const Options& options, Environment& environment)
      : project_(project),
        remote_(remote),
        options_(options),
        environment_(environment),
        logins_(secret_settings(project, options), environment) {
    if (!options.dry_run) return;
    auto overlay = std::make_unique<OverlayFileSystem>(std::move(project.files));
    overlay_ = overlay.get();
    project.files = std::move(overlay);
  }

  int run() {
    entry_ = history_entry(project_, options_, environment_);  // before herd.lock changes
    if (!compile_with_pins() || !check_options() || !force_rebuilds() || !ensure_project_id() ||
        !find_outdated_images()) {
      return exit_fatal;
    }
    show_diagnostics(*run_, options_, environment_);  // the only step that prints warnings
    if ((options_.locked && !check_locked()) || !check(remote_.open())) return exit_fatal;
    if (!reach_hosts()) return stop(exit_findings);  // before the build, which may take minutes
    if (!(options_.dry_run ? preview_images() : generate() && provide_images()) || !find_outdated_images()) {
      return stop(exit_fatal);
    }
    const int status = roll_out();
    return status == exit_success && reinstallation_ ? reinstall() : status;
  }

  int restore(const Restoration& restoration) {
    restoration_ = &restoration;
    entry_ = restoration.entry;
    if (!compile() || !check_options() || !check_restoration()) return stop(exit_fatal);
    return reach_hosts() ? roll_out() : stop(exit_findings);
  }

 private:
  int roll_out() {
    const auto& skipped = options_.remote.skipped_checks;
    auto snapshot = take_snapshot(*collector_, project_, cluster_->model, options_, environment_);
    if (restoration_ != nullptr) snapshot.private_files.merge(deploy::Names(restoration_->private_files));
    const auto sources = deploy::sources_for_record(snapshot, cluster_->model);
    const deploy::Target target{
        run_->compilation,   *cluster_, sources, options_.limits, {skipped.begin(), skipped.end()},
        {.root = run_->root}};
    const auto confirm = [&] {
      return options_.remote.yes || remote_.confirm("Apply these changes to " + cluster_->tree.name + "?");
    };
    const deploy::LocalHistory local(remote_.scope().cluster, environment_);
    const bool needs_key = !snapshot.private_files.empty() && !options_.dry_run;
    const auto for_hosts = deploy::without_private_files(snapshot, needs_key ? local.secret_key() : "");
    const auto store_locally = [&](const deploy::HistoryEntry& entry) {
      if (const auto stored = local.add(entry, snapshot); !stored) {
        remote_.emit(Event::finding("warning: a rollback to this version will need --trust: " +
                                    stored.failure().message));
      }
    };
    const deploy::Request request{.identities = identities_,
                                  .target = &target,
                                  .directory = tree(),
                                  .is_dry_run = options_.dry_run,
                                  .confirm = confirm,
                                  .entry = entry_,
                                  .snapshot = deploy::write_snapshot(for_hosts),
                                  .on_recorded = store_locally};
    return Remote::exit_status(deploy::deploy(remote_.hosts(secrets_), request, remote_.emit));
  }

  /// The deployment has given the boot servers the image, and has shown that the source can be deployed.
  int reinstall() {
    const auto confirm = [&] {
      return options_.remote.yes || remote_.confirm("Reinstall these hosts, one at a time?");
    };
    auto identities = remote_.identify();  // again, because the deployment may have added hosts
    if (!identities) return Remote::exit_status(false);
    const deploy::Request request{.identities = std::move(*identities),
                                  .directory = tree(),
                                  .is_dry_run = options_.dry_run,
                                  .confirm = confirm,
                                  .entry = history_entry(project_, options_, environment_),
                                  .maintenance = reinstallation_};
    return Remote::exit_status(deploy::deploy(remote_.hosts(secrets_), request, remote_.emit));
  }

  bool check_restoration() {
    if (!entry_.restores.empty()) {
      deploy::trust_recorded_builds(*cluster_);
    } else if (!find_outdated_images()) {
      return false;
    }
    if (const auto builds = pin::unrecorded_builds(*cluster_); !builds.empty()) {
      return fail(
          fmt::format("herd.lock of that version has no up-to-date build of {}; choose an entry of `herdc "
                      "history`, or check the version out and deploy it",
                      enumerate(keys_of(builds))));
    }
    for (const auto& [name, source] : deploy::needed_secrets(remote_.scope())) {
      if (!restoration_->secrets.contains(name)) {
        return fail(
            fmt::format("that version needs the secret `{}`; declare it again in the current source", name));
      }
    }
    return true;
  }

  int stop(int status) {
    remote_.emit(Event::summary("No host was changed."));
    return platform::InterruptCounter::count() > 0 ? platform::interrupted_status : status;
  }

  bool fail(const std::string& message) { return remote_.emit(Event::error(message)), false; }
  bool check(const Status& status) { return status || fail(status.failure().message); }

  /// Prints the errors of the last compilation, or else selects its cluster.
  bool accept_compilation() {
    if (run_->sink.has_errors()) return show_diagnostics(*run_, options_, environment_), false;
    const auto cluster = select_cluster(run_->compilation, options_);
    if (!cluster) return fail(cluster.failure().message);
    cluster_ = *cluster;
    return check(remote_.select(run_->compilation, *cluster_));
  }

  /// Compiles through a new collector, so that the deployment record has the inputs of the last compilation.
  void run_compiler() {
    auto collector = std::make_unique<deploy::SourceCollector>(*project_.files);
    collector_ = collector.get();
    collected_ = {project_.root, project_.entry, std::move(collector)};
    run_ = compile_project(collected_, options_, environment_);
  }

  bool compile() {
    run_compiler();
    return accept_compilation();
  }

  /// Replaces herd.lock. A dry run does so only in memory.
  int write_lock(const sema::Lock& lock, const sema::Lock& previous) {
    if (overlay_ == nullptr) return save_lock(project_, lock, previous, quiet_options(), environment_);
    overlay_->contents[std::string(pipeline::lock_file)] = sema::write_lock(lock);
    return exit_success;
  }

  bool lock(const std::vector<std::string>& refresh) {
    auto options = options_;
    options.refresh = refresh;
    return update_lock(project_, options, environment_, [&](const auto& updated, const auto& previous) {
             return write_lock(updated, previous);
           }) == exit_success;
  }

  bool compile_with_pins() {
    run_compiler();
    if (!lacks_pins(*run_)) return accept_compilation();
    if (options_.locked) {
      return accept_compilation() && fail("`--locked`: herd.lock is missing pins; run `herdc lock`");
    }
    const bool is_suppressed = !run_->sink.has_errors();
    if (lock({})) return compile();
    if (!is_suppressed) return accept_compilation();  // prints the errors, which may have other causes
    environment_.err << "herdc: continuing without the missing pins, because HERD7001 is suppressed\n";
    return compile();
  }

  bool check_options() {
    if (const auto& patterns = options_.remote.reinstalled; !patterns.empty()) {
      auto change = describe_maintenance(deploy::Maintenance::Kind::reinstall, patterns, remote_, options_);
      if (!change) return fail(change.failure().message);
      reinstallation_ = std::move(*change);
    }
    const auto& model = cluster_->model;
    // --prune may name a service that is no longer declared. A proxy runs as a service of the same name.
    const auto only = options_.remote.prune ? std::vector<std::string>{} : options_.remote.only;
    return check(check_names(model, only,
                             {BlockType::service, BlockType::slaves, BlockType::app, BlockType::job},
                             "--only", "service, job, proxy, agent pool or app")) &&
           check(check_names(model, options_.remote.rebuild, {BlockType::image}, "--rebuild", "image"));
  }

  bool force_rebuilds() {
    return options_.remote.rebuild.empty() || (lock(options_.remote.rebuild) && compile());
  }

  bool ensure_project_id() {
    const auto& lock = run_->compilation.lock;
    if (!lock.project_id.empty()) return true;
    if (options_.locked) {
      return fail(
          "`--locked`: herd.lock has no project ID; run `herdc lock` and `herdc build`, and commit the "
          "changes");
    }
    return write_lock(pin::with_project_id(lock), lock) == exit_success && compile();
  }

  bool reach_hosts() {
    auto sources = deploy::needed_secrets(remote_.scope());
    if (restoration_ == nullptr) {
      logins_.add(cluster_->model);
    } else {
      for (auto& [name, source] : sources) source = restoration_->secrets.at(name);
    }
    if (!outdated_.empty()) sources.merge(logins_.password_sources());
    if (std::ranges::count(options_.remote.vault_password_files, "prompt") > 0) remote_.output.flush();
    auto secrets = deploy::resolve_secrets(sources, secret_settings(project_, options_), environment_);
    if (!secrets) return fail(secrets.failure().message);
    secrets_ = std::move(*secrets);
    if (!check(logins_.verify(secrets_)) || !check(remote_.accept_host_keys())) return false;
    auto identities = remote_.identify();
    if (identities) identities_ = std::move(*identities);
    return identities.has_value();
  }

  bool find_outdated_images() {
    const auto images = pin::outdated_builds(project_, *cluster_);
    if (!images) return fail(images.failure().message);
    outdated_ = *images;
    return true;
  }

  bool is_lock_current() const { return run_->compilation.lock == run_->compilation.lowered.lock; }
  std::string tree() const { return output_directory(project_, options_) + "/" + cluster_->tree.name; }

  bool check_locked() {
    const auto refuse = [&](const std::string& reason) {
      return fail(fmt::format("`--locked`: {}; deploy without `--locked`, and commit the changes", reason));
    };
    if (!outdated_.empty()) {
      return refuse(fmt::format("herd.lock has no up-to-date build of {}", enumerate(keys_of(outdated_))));
    }
    if (!is_lock_current()) return refuse("herd.lock is out of date");
    return is_generated(project_, *cluster_, options_) || refuse(tree() + " is out of date");
  }

  /// Lists the images to build, and gives them a placeholder ID, so that their users count as changed.
  bool preview_images() {
    if (outdated_.empty()) return true;
    auto lock = run_->compilation.lowered.lock;
    for (const auto& [id, architecture, key] : outdated_) {
      remote_.emit(Event::output("would build image " + key).about(key));
      const auto& context = cluster_->images.contexts.at(id);
      lock.builds[cluster_->tree.name][key] = {context.reference, "sha256:" + std::string(64, '0'), "",
                                               context.checkout_digest};
    }
    return write_lock(lock, run_->compilation.lock) == exit_success && compile();
  }

  Options quiet_options() const {
    auto options = options_;
    options.quiet = true;
    return options;
  }

  /// Runs `herdc build` if anything is out of date, and prints its messages only if it fails.
  bool generate() {
    if (is_lock_current() && is_generated(project_, *cluster_, options_)) return true;
    std::ostringstream messages;
    auto captured = redirected(environment_, messages);
    if (run_build(quiet_options(), captured) == exit_success) return compile();
    environment_.err << messages.str();
    return false;
  }

  bool provide_images() {
    const auto build = [&](const char* architecture) { return build_images(architecture); };
    return outdated_.empty() || (std::ranges::all_of(topology::all_architectures, build) && record_images() &&
                                 compile() && generate());
  }

  /// Returns the host that builds for an architecture, or "" for the local Docker engine.
  Result<std::string> choose_builder(const std::string& architecture) {
    const auto& named = options_.remote.build_hosts;
    const auto chosen = named.empty() ? deploy::Names{} : remote_.find_hosts(named, "--build-host");
    if (!chosen) return chosen.failure();
    const auto& scope = remote_.scope();
    std::vector<std::string> candidates;
    for (const auto& host : scope.cluster.hosts) {
      if (!host.is_retired && host.architecture == architecture && scope.hosts.contains(host.name)) {
        candidates.push_back(host.name);
      }
    }
    for (const auto& host : candidates) {
      if (chosen->contains(host)) return host;
    }
    const auto engine = environment_.run({"docker", "version", "--format", "{{.Server.Arch}}"});
    const auto local = trim(engine.output, "\n");
    if (engine.exit_code != 0 || local == architecture) {
      return std::string();  // the script explains a failure
    }
    if (!candidates.empty()) return candidates.front();
    return Failure{
        fmt::format("the images for {0} cannot be built: the Docker engine is {1}, and no selected host is "
                    "{0}; set DOCKER_HOST "
                    "to an engine for {0}, or select such a host",
                    architecture, local)};
  }

  bool build_images(const std::string& architecture) {
    auto builds = outdated_;
    std::erase_if(builds, [&](const auto& build) { return build.architecture != architecture; });
    if (builds.empty()) return true;
    const auto host = choose_builder(architecture);
    if (!host) return fail(host.failure().message);
    const auto title = fmt::format("Build {}{} ({})", count_noun(builds.size(), "image"),
                                   host->empty() ? "" : " on " + *host, join(keys_of(builds), ", "));
    if (!host->empty() && !options_.remote.yes &&
        !remote_.confirm(title + ", and install Docker there if it is missing?")) {
      return false;
    }

    deploy::ImageBuild build{tree(), {"--outdated", "--project=" + project_.root}, {}, *host};
    if (remote_.scope().cluster.has_registry) build.options.emplace_back("--push");
    if (const auto& network = options_.remote.build_network; !network.empty()) {
      build.options.push_back("--network=" + network);
    }
    for (const auto& [name, source] : logins_.password_sources()) build.passwords[name] = secrets_.at(name);
    remote_.emit(Event::phase(title));
    const bool is_built = deploy::build_images(cluster_->tree, remote_.hosts(), build, remote_.emit);
    remote_.output.flush();
    return is_built;
  }

  bool record_images() {
    remote_.emit(Event::phase("Audit the images, and record them in herd.lock"));
    if (!find_outdated_images()) return false;  // hashes the contexts of the latest compilation
    run_->sink.take_since(0);                   // the warnings have been printed
    auto lock = run_->compilation.lowered.lock;
    if (!check(pin::record_builds(*cluster_, output_directory(project_, options_), *run_, lock, logins_,
                                  read_settings(quiet_options()), environment_))) {
      return false;
    }
    return accept_compilation() && write_lock(lock, run_->compilation.lock) == exit_success;
  }

  Project& project_;
  Remote& remote_;
  const Options& options_;
  Environment& environment_;
  RegistryLogins logins_;
  OverlayFileSystem* overlay_ = nullptr;  ///< set for a dry run
  Project collected_;
  deploy::SourceCollector* collector_ = nullptr;  ///< the files of `collected_`
  std::unique_ptr<CompiledProject> run_;
  pipeline::Cluster* cluster_ = nullptr;  ///< owned by `run_`
  std::vector<pin::OutdatedBuild> outdated_;
  deploy::Secrets secrets_;
  deploy::Identities identities_;
  deploy::HistoryEntry entry_;
  std::optional<deploy::Maintenance> reinstallation_;
  const Restoration* restoration_ = nullptr;
};

}  // namespace

int deploy_restored(Project& project, const Restoration& restoration, Remote& remote, const Options& options,
                    Environment& environment) {
  auto as_text = options;
  as_text.format = "text";
  return DeployCommand(project, remote, as_text, environment).restore(restoration);
}

int run_deploy(const Options& options, Environment& environment) {
  if (const auto status = require_confirmable(options); !status) {
    return report_fatal(status.failure().message, environment);
  }
  auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  Remote remote(options, environment);
  auto as_text = options;  // with `--format json`, only the events are JSON and go to standard output
  as_text.format = "text";
  auto to_stderr = redirected(environment, environment.err);
  DeployCommand command(*project, remote, as_text, options.format == "json" ? to_stderr : environment);
  if (options.dry_run || options.locked) return command.run();

  auto before = read_tracked_files(*project, options, environment);
  const int status = command.run();
  std::vector<std::string> changed;
  for (const auto& [path, contents] : read_tracked_files(*project, options, environment)) {
    if (before[path] != contents) changed.push_back(path);
  }
  if (!changed.empty()) {
    remote.emit(Event::summary("These files changed and should be committed:", changed));
  }
  return status;
}

}  // namespace herdc::cli
