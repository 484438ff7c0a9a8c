#include <fmt/format.h>

#include <algorithm>
#include <ostream>
#include <sstream>

#include "compiler/backend/output/paths.h"
#include "compiler/cli/commands.h"
#include "compiler/cli/lock_steps.h"
#include "compiler/cli/overlay_file_system.h"
#include "compiler/cli/remote.h"
#include "compiler/model/views.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/process.h"

namespace herdc::cli {
namespace {

using schema::BlockType;

/// Returns the contents of herd.lock and of each generated directory's manifest, by the path to commit.
std::map<std::string, std::string> read_tracked_files(const Project& project, const Options& options,
                                                      Environment& environment) {
  std::map<std::string, std::string> contents;
  if (auto lock = project.files->read(std::string(pipeline::lock_file), output::max_file_bytes))
    contents[path_in(project, pipeline::lock_file)] = std::move(*lock);
  const auto directory = output_directory(project, options);
  const auto files = environment.open(directory);
  const auto trees = files ? (*files)->list("") : Result<std::vector<std::string>>(files.failure());
  for (const auto& tree : trees ? *trees : std::vector<std::string>{})
    if (auto manifest = (*files)->read(join_path(tree, output::manifest_name), output::max_file_bytes))
      contents[fmt::format("{}/{}/", directory, tree)] = std::move(*manifest);
  return contents;
}

/// Returns whether a pin is missing, even if the error is suppressed.
bool lacks_pins(const CompiledProject& run) {
  return std::ranges::any_of(run.compilation.clusters,
                             [](const auto& cluster) { return !cluster.images.missing_pins.empty(); }) ||
         std::ranges::any_of(run.sink.sorted(), [](const auto& diagnostic) {
           return diagnostic.code.number == catalog::missing_pin.code.number ||
                  diagnostic.code.number == catalog::unlocked_package.code.number;
         });
}

/// Fails unless each of `names` is that of a declaration of one of the `kinds`, which `noun` describes.
Status check_names(const model::Model& model, const std::vector<std::string>& names,
                   std::initializer_list<BlockType> kinds, std::string_view option, std::string_view noun) {
  std::vector<std::string> known;
  for (const auto kind : kinds)
    for (const auto id : model.of_kind(kind)) known.push_back(model[id].name);
  for (const auto& name : names)
    if (std::ranges::find(known, name) == known.end())
      return Failure{fmt::format(
          "`{}`: unknown {} `{}`; {}", option, noun, name,
          known.empty() ? "the cluster has none" : suggest(name, known, "possible values are").text)};
  return success();
}

/// The steps of a deployment. Each step before the playbook prints its errors and returns false on failure.
class Deployment {
 public:
  Deployment(Project& project, const Options& options, Environment& environment)
      : project_(project), options_(options), environment_(environment) {
    if (!options.dry_run) return;
    auto overlay = std::make_unique<OverlayFileSystem>(std::move(project.files));
    overlay_ = overlay.get();
    project.files = std::move(overlay);
  }

  int run() {
    if (!compile_with_pins() || !check_options() || !force_rebuilds() || !find_outdated_images())
      return exit_fatal;
    show_diagnostics(*run_, options_, environment_);  // the only step that prints warnings
    if (options_.locked && !check_locked()) return exit_fatal;
    if (!(options_.dry_run ? preview_images() : generate() && provide_images()))
      return interrupted_ ? platform::interrupted_status : exit_fatal;
    return run_playbook(playbook(), project_, *cluster_, options_, environment_);
  }

 private:
  bool fail(const std::string& message) { return report_fatal(message, environment_), false; }
  bool check(const Status& status) { return status || fail(status.failure().message); }

  /// Prints the errors of the last compilation, or else selects its cluster.
  bool accept_compilation() {
    if (run_->sink.has_errors()) return show_diagnostics(*run_, options_, environment_), false;
    const auto cluster = select_cluster(run_->compilation, options_);
    if (!cluster) return fail(cluster.failure().message);
    cluster_ = *cluster;
    return true;
  }

  bool compile() {
    run_ = compile_project(project_, options_, environment_);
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
    run_ = compile_project(project_, options_, environment_);
    if (!lacks_pins(*run_)) return accept_compilation();
    if (options_.locked)
      return accept_compilation() && fail("`--locked`: herd.lock is missing pins; run `herdc lock`");
    const bool is_suppressed = !run_->sink.has_errors();
    if (lock({})) return compile();
    if (!is_suppressed) return accept_compilation();  // prints the errors, which may have other causes
    environment_.err << "herdc: continuing without the missing pins, because HERD7001 is suppressed\n";
    return compile();
  }

  bool check_options() {
    const auto& model = cluster_->model;
    const auto limit = limit_arguments(model, options_);
    if (!limit) return fail(limit.failure().message);
    limit_ = *limit;
    for (const auto& name : options_.remote.new_hosts) {
      const auto hosts = select_hosts(model, all_hosts(model), name);
      if (!hosts)
        return fail(fmt::format("`--accept-new-host`: unknown host or group `{}`; {}", name,
                                hosts.failure().message));
      for (const auto id : *hosts) new_hosts_.push_back(model.hosts[id].name);
    }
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

  bool find_outdated_images() {
    const auto images = outdated_images(project_, *cluster_);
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
    if (!outdated_.empty())
      return refuse(fmt::format("herd.lock has no up-to-date build of {}", enumerate(outdated_)));
    if (!is_lock_current()) return refuse("herd.lock is out of date");
    return is_generated(project_, *cluster_, options_) || refuse(tree() + " is out of date");
  }

  /// Lists the images to build, and gives them a placeholder ID, so that their users count as changed.
  bool preview_images() {
    if (outdated_.empty()) return true;
    auto lock = run_->compilation.lowered.lock;
    for (const auto& image : outdated_) environment_.out << fmt::format("would build image {}\n", image);
    for (const auto& [id, context] : cluster_->images.contexts)
      if (const auto& name = cluster_->model[id].name; std::ranges::count(outdated_, name) > 0)
        lock.builds[cluster_->tree.name][name] = {context.reference, "sha256:" + std::string(64, '0'), "",
                                                  context.checkout_digest};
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
    Environment captured{messages,          messages,         environment_.terminal, environment_.variable,
                         environment_.open, environment_.run, environment_.seconds};
    if (run_build(quiet_options(), captured) == exit_success) return compile();
    environment_.err << messages.str();
    return false;
  }

  bool provide_images() {
    return outdated_.empty() || (build_images() && record_images() && compile() && generate());
  }

  bool build_images() {
    std::vector<std::string> words = {tree() + "/images/build.sh", "--outdated",
                                      "--project=" + project_.root};
    if (model::ClusterView(cluster_->model[cluster_->model.cluster]).registry()) words.push_back("--push");
    if (const auto& network = options_.remote.build_network; !network.empty())
      words.push_back("--network=" + network);
    environment_.out << fmt::format("Building {}: {}\n", count_noun(outdated_.size(), "image"),
                                    join(outdated_, ", "))
                     << std::flush;
    const auto status = platform::run_attached(words);
    if (!status) return fail(status.failure().message);
    interrupted_ = *status == platform::interrupted_status;
    return *status == 0 || fail("the images were not built, so no host was changed");
  }

  bool record_images() {
    if (!find_outdated_images()) return false;  // hashes the contexts of the latest compilation
    run_->sink.take_since(0);                   // the warnings have been printed
    auto lock = run_->compilation.lowered.lock;
    if (!check(record_builds(*cluster_, output_directory(project_, options_), *run_, lock, quiet_options(),
                             environment_)))
      return false;
    return accept_compilation() && write_lock(lock, run_->compilation.lock) == exit_success;
  }

  Playbook playbook() const {
    const auto& remote = options_.remote;
    const auto list = [](const std::vector<std::string>& names) {
      json::Value::Array items;
      for (const auto& name : names) items.push_back(untemplated(name));
      return items;
    };
    Playbook playbook{"site.yml",
                      {{"herd_only", list(remote.only)},
                       {"herd_prune", remote.prune},
                       {"herd_confirm", !remote.yes && !options_.dry_run},
                       {"herd_break_lock", remote.break_lock}},
                      limit_};
    if (!new_hosts_.empty()) playbook.variables["herd_new_hosts"] = list(new_hosts_);
    if (remote.wait) playbook.variables["herd_wait"] = *remote.wait;
    if (options_.dry_run) playbook.arguments.insert(playbook.arguments.end(), {"--check", "--diff"});
    return playbook;
  }

  Project& project_;
  const Options& options_;
  Environment& environment_;
  OverlayFileSystem* overlay_ = nullptr;  ///< set for a dry run
  std::unique_ptr<CompiledProject> run_;
  pipeline::Cluster* cluster_ = nullptr;  ///< owned by `run_`
  std::vector<std::string> limit_;
  std::vector<std::string> new_hosts_;
  std::vector<std::string> outdated_;
  bool interrupted_ = false;
};

}  // namespace

int run_deploy(const Options& options, Environment& environment) {
  if (const auto found = require_program("ansible-playbook", "ansible-core", environment); !found)
    return report_fatal(found.failure().message, environment);
  if (!options.remote.yes && !options.dry_run && !platform::input_is_terminal())
    return report_fatal("cannot ask for confirmation without a terminal; use `--yes` or `--dry-run`",
                        environment);
  auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  if (options.dry_run || options.locked) return Deployment(*project, options, environment).run();

  auto before = read_tracked_files(*project, options, environment);
  const int status = Deployment(*project, options, environment).run();
  std::string changed;
  for (const auto& [path, contents] : read_tracked_files(*project, options, environment))
    if (before[path] != contents) changed += fmt::format("  {}\n", printable(path));
  if (!changed.empty()) environment.out << "\nThese files changed and should be committed:\n" << changed;
  return status;
}

}  // namespace herdc::cli
