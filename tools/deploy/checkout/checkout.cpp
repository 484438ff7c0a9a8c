#include "tools/deploy/checkout/checkout.h"

#include <fmt/format.h>

#include <algorithm>
#include <ostream>

#include "compiler/output/paths.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/overlay_file_system.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/git.h"
#include "compiler/support/platform/streams.h"
#include "tools/deploy/executor/waits/wait.h"
#include "tools/lock/update_lock.h"
#include "tools/project/check.h"
#include "tools/project/generate.h"

namespace herdc::deploy {
namespace {

/// Returns whether a pin is missing, even if the error is suppressed.
bool lacks_pins(const tools::CompiledProject& run) {
  return std::ranges::any_of(run.compilation.clusters,
                             [](const auto& cluster) { return !cluster.images.missing_pins.empty(); }) ||
         std::ranges::any_of(run.sink.sorted(), [](const auto& diagnostic) {
           return diagnostic.code.number == catalog::missing_pin.code.number ||
                  diagnostic.code.number == catalog::unresolved_host.code.number ||
                  diagnostic.code.number == catalog::unlocked_package.code.number;
         });
}

/// Returns the build that `lock` has for a generated directory and an `image::build_key`, or null.
const model::Build* find_build(const sema::Lock& lock, const std::string& tree, const std::string& key) {
  const auto builds = lock.builds.find(tree);
  return builds != lock.builds.end() && builds->second.contains(key) ? &builds->second.at(key) : nullptr;
}

}  // namespace

Checkout::Checkout(tools::Project& project, Settings settings, Observer observer, Environment& environment)
    : project_(project),
      settings_(std::move(settings)),
      observer_(std::move(observer)),
      environment_(environment) {
  if (settings_.signers) temporary_.emplace();
}

bool Checkout::fail(const std::string& message) const {
  observer_.emit(Event::error(message));
  return false;
}

bool Checkout::fail_locally(const Failure& failure) const {
  environment_.err << fmt::format("herdc: {}\n", printable(failure.message));
  return false;
}

// --- Compiling ---

const tools::CompiledProject& Checkout::compiled() const {
  HERDC_ASSERT(cluster_ != nullptr, "the last compilation must have succeeded");
  return *run_;
}

const pipeline::Cluster& Checkout::cluster() const {
  HERDC_ASSERT(cluster_ != nullptr, "the last compilation must have succeeded");
  return *cluster_;
}

std::string Checkout::directory() const {
  return settings_.output_directory + "/" + cluster().tree.name;
}

std::string Checkout::build_root() const {
  return temporary_ ? temporary_->path() : settings_.output_directory;
}

std::string Checkout::build_directory() const {
  return build_root() + "/" + cluster().tree.name;
}

Snapshot Checkout::snapshot() const {
  const Wait wait(observer_.emit, "", "collecting the sources for the history");
  return take_snapshot(*collector_, project_, cluster().model, settings_.compile.choices, environment_);
}

/// Uses a new collector, so that the snapshot has the inputs of the last compilation.
void Checkout::run_compiler() {
  const Wait wait(observer_.emit, "", "compiling the project");
  cluster_ = nullptr;
  auto collector = std::make_unique<SourceCollector>(*project_.files);
  collector_ = collector.get();
  collected_ = {project_.root, project_.entry, std::move(collector)};
  run_ = tools::compile_project(collected_, settings_.compile);
  tools::check_other_environments(project_, settings_.compile, *run_);  // their files are not recorded
}

bool Checkout::accept_compilation() {
  if (run_->sink.has_errors()) {
    observer_.show_diagnostics(*run_);
    return false;
  }
  const auto cluster = observer_.select(run_->compilation);
  if (!cluster) return fail(cluster.failure().message);
  cluster_ = *cluster;
  return true;
}

bool Checkout::compile() {
  run_compiler();
  return accept_compilation();
}

// --- herd.lock ---

void replace_lock_in_memory(tools::Project& project, const sema::Lock& lock) {
  auto overlay = std::make_unique<OverlayFileSystem>(std::move(project.files));
  overlay->contents[std::string(pipeline::lock_file)] = sema::write_lock(lock);
  project.files = std::move(overlay);
}

bool Checkout::write_lock(const sema::Lock& lock, const sema::Lock& previous) {
  if (is_in_memory_) {
    replace_lock_in_memory(project_, lock);
    return true;
  }
  if (lock == previous) return true;
  const auto written = tools::write_lock_file(project_, lock);
  return written || fail_locally(written.failure());
}

bool Checkout::update_pins(const std::vector<std::string>& refresh) {
  const Wait wait(observer_.emit, "", "resolving the pins of images, packages and DNS names");
  auto pins = settings_.pins;
  pins.refresh = refresh;
  pin::RegistryLogins logins(settings_.secrets, environment_);
  const auto update = pin::update_lock(project_, settings_.compile, pins, logins, environment_);
  if (!update) return fail_locally(update.failure());
  if (update->invalid) {
    observer_.show_diagnostics(*update->invalid);
    return false;
  }
  const auto& lock = update->lock;
  return lock && write_lock(*lock, update->previous) && update->is_complete;
}

bool Checkout::compile_with_pins() {
  run_compiler();
  if (!lacks_pins(*run_)) return accept_compilation();
  if (settings_.is_locked) {
    return accept_compilation() && fail("`--locked`: herd.lock is missing pins; run `herdc lock`");
  }
  if (update_pins({})) return compile();
  if (run_->sink.has_errors()) return accept_compilation();  // prints the errors, which may have other causes
  environment_.err << "herdc: continuing without the missing pins\n";
  return compile();
}

bool Checkout::force_rebuilds(const std::vector<std::string>& images) {
  return images.empty() || (update_pins(images) && compile());
}

bool Checkout::ensure_project_id() {
  const auto& lock = compiled().compilation.lock;
  if (!lock.project_id.empty()) return true;
  if (settings_.is_locked) {
    return fail(
        "`--locked`: herd.lock has no project ID; run `herdc lock` and `herdc build`, and commit the "
        "changes");
  }
  return write_lock(pin::with_project_id(lock), lock) && compile();
}

// --- The generated files ---

bool Checkout::is_lock_current() const {
  return compiled().compilation.lock == compiled().compilation.lowered.lock;
}

/// Returns whether the generated directory has the files that `herdc build` would write.
bool Checkout::is_generated() const {
  DiagnosticSink conflicts;
  const auto outcome = output::preview_tree(cluster().tree, tools::facts_of(project_, cluster()),
                                            settings_.output_directory, conflicts);
  return outcome && !conflicts.has_errors() && outcome->is_up_to_date();
}

bool Checkout::require_up_to_date() const {
  const auto refuse = [&](const std::string& reason) {
    return fail(fmt::format("`--locked`: {}; run `herdc build`, and commit the changes", reason));
  };
  if (!outdated_.empty() && !settings_.signers) {
    return fail(fmt::format(
        "`--locked`: herd.lock has no up-to-date build of {}; deploy without `--locked`, and commit the "
        "changes\nTo let CI build and sign the images instead, run `herdc init --ci`.",
        enumerate(keys_of(outdated_))));
  }
  if (!is_lock_current()) return refuse("herd.lock is out of date");

  run_->sink.take_since(0);  // the warnings have been printed
  if (!is_generated()) {
    (void)tools::check_generated(project_, *run_, settings_.output_directory);
    if (!run_->sink.has_errors()) return refuse(directory() + " is out of date");
    observer_.show_diagnostics(*run_);
    return fail(fmt::format("`--locked`: {} is out of date", directory()));
  }
  tools::check_modes_in_git(cluster().tree, settings_.output_directory, run_->sink, environment_);
  if (run_->sink.has_errors()) observer_.show_diagnostics(*run_);
  return !run_->sink.has_errors();
}

bool Checkout::generate() {
  if (is_written()) return true;
  run_->sink.take_since(0);  // the warnings have been printed
  const Wait wait(observer_.emit, "", "writing the generated files");
  const auto written = tools::write_generated(project_, *run_, settings_.output_directory);
  if (run_->sink.has_errors()) {
    observer_.show_diagnostics(*run_);
    return false;
  }
  if (!written) return fail_locally(written.failure());
  if (is_lock_current()) return true;

  // The compilation has already used the new entries, such as ordinals, so only its inputs need an update.
  run_->compilation.lock = run_->compilation.lowered.lock;
  const auto lock = collector_->read(std::string(pipeline::lock_file), output::max_file_bytes);
  return lock || fail_locally(lock.failure());
}

// --- Images ---

bool Checkout::find_outdated_images() {
  if (ignores_contexts_) {
    trust_recorded_builds(*cluster_);
    outdated_ = pin::unrecorded_builds(*cluster_);
    return true;
  }
  const Wait wait(observer_.emit, "", hashing_activity);
  auto images = pin::outdated_builds(project_, *cluster_);
  if (!images) return fail(images.failure().message);
  outdated_ = std::move(*images);
  return true;
}

bool Checkout::write_builds(const std::map<std::string, model::Build>& builds) {
  if (builds == cluster().model.builds) return true;
  auto lock = compiled().compilation.lowered.lock;
  lock.builds[cluster().tree.name] = builds;
  return write_lock(lock, compiled().compilation.lock) && compile() && generate() && find_outdated_images();
}

bool Checkout::use_builds(const std::map<std::string, model::Build>& builds) {
  is_in_memory_ = true;
  return write_builds(builds);
}

bool Checkout::use_builds_from(const std::vector<sema::Lock>& locks) {
  auto builds = cluster().model.builds;
  for (const auto& [id, architecture, key] : outdated_) {
    const auto& context = cluster().images.contexts.at(id);
    for (const auto& lock : locks) {
      const auto* build = find_build(lock, cluster().tree.name, key);
      if (build != nullptr && build->reference == context.reference &&
          build->context == context.checkout_digest) {
        builds[key] = *build;
        break;
      }
    }
  }
  return use_builds(builds);
}

bool Checkout::preview_builds() {
  HERDC_ASSERT(settings_.is_dry_run, "a placeholder must not reach herd.lock");
  if (outdated_.empty()) return true;
  auto lock = compiled().compilation.lowered.lock;
  const auto placeholder = "sha256:" + std::string(64, '0');
  for (const auto& [id, architecture, key] : outdated_) {
    observer_.emit(Event::output("would build image " + key).about(key));
    previewed_.insert(key);
    const auto& context = cluster().images.contexts.at(id);
    lock.builds[cluster().tree.name][key] = {.reference = context.reference,
                                             .id = placeholder,
                                             .digest = placeholder,
                                             .context = context.checkout_digest};
  }
  return write_lock(lock, compiled().compilation.lock) && compile() && find_outdated_images();
}

bool Checkout::record_builds(pin::RegistryLogins& logins, oci::BlobSink* copies) {
  observer_.emit(Event::phase(settings_.signers ? "Audit and sign the images"
                                                : "Audit the images, and record them in herd.lock"));
  if (!find_outdated_images()) return false;  // a context may have changed during the build
  run_->sink.take_since(0);                   // the warnings have been printed
  auto lock = compiled().compilation.lowered.lock;
  auto reading = settings_.images;
  reading.copies = copies;
  Wait wait(observer_.emit, "", "exporting and auditing " + enumerate(keys_of(outdated_)));
  // Each partial deployment comes here with the same builds of the images that it leaves out.
  const auto recorded = pin::record_builds(cluster(), build_root(), *run_, lock, logins, reading,
                                           environment_, pin::EarlierAudits::trusted);
  wait.set_activity("");
  if (!recorded) return fail(recorded.failure().message);
  if (run_->sink.has_errors()) {
    observer_.show_diagnostics(*run_);
    return false;
  }
  return write_lock(lock, compiled().compilation.lock) && compile() && generate() && find_outdated_images();
}

// --- Sources ---

Snapshot take_snapshot(const SourceCollector& collector, const tools::Project& project,
                       const model::Model& model, const sema::BuildConfig& choices,
                       Environment& environment) {
  auto snapshot = collector.snapshot(model, project.entry, choices);
  auto candidates = copied_files(snapshot, model);
  if (candidates.empty()) return snapshot;

  // Only git knows all of the user's ignore rules. If they match the entry file too, they ignore the whole
  // project, and so do not identify its private files.
  candidates.insert(project.entry);
  const auto ignored = platform::ignored_files(project.root, candidates, environment);
  if (std::ranges::count(ignored, project.entry) == 0) {
    snapshot.private_files.insert(ignored.begin(), ignored.end());
  }
  return snapshot;
}

std::map<std::string, std::string> read_tracked_files(const tools::Project& project,
                                                      const std::string& output_directory,
                                                      Environment& environment) {
  std::map<std::string, std::string> contents;
  const auto lock_path = path_in(project, pipeline::lock_file);  // the project may have another in memory
  if (auto lock = platform::read_file(lock_path)) contents[lock_path] = std::move(*lock);
  const auto files = environment.open(output_directory);
  const auto trees = files ? (*files)->list("") : Result<std::vector<std::string>>(files.failure());
  for (const auto& tree : trees ? *trees : std::vector<std::string>{}) {
    if (auto manifest = (*files)->read(join_path(tree, output::manifest_name), output::max_file_bytes)) {
      contents[fmt::format("{}/{}/", output_directory, tree)] = std::move(*manifest);
    }
  }
  return contents;
}

}  // namespace herdc::deploy
