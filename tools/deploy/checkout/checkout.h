#pragma once

#include "compiler/support/platform/subprocess.h"
#include "tools/deploy/executor/events.h"
#include "tools/deploy/planner/snapshot.h"
#include "tools/lock/builds.h"

/// The part of a deployment that concerns the project on this machine.
namespace herdc::deploy {

using platform::Environment;

/// The activity of a `Wait` for `pin::outdated_builds`.
inline constexpr const char* hashing_activity = "hashing the build contexts";

/// A project whose herd.lock and generated files are brought up to date. It is compiled once, and again only
/// after herd.lock has gained pins, a project ID or builds. A method that returns false has printed an error.
class Checkout {
 public:
  struct Settings {
    tools::CompileSettings compile;
    pin::Settings pins;
    remote::SecretSettings secrets;
    tools::ReadSettings images;
    std::string output_directory;  ///< the parent of the generated directories
    bool is_dry_run = false;       ///< herd.lock changes only in memory, and no file is written
    bool is_locked = false;        ///< a missing pin or project ID is an error
    /// The result of `read_signers`. If it is set, builds are never written to herd.lock.
    std::optional<std::string> signers = {};
  };

  /// The callbacks of the command.
  struct Observer {
    EventSink emit;
    std::function<void(const tools::CompiledProject&)> show_diagnostics;
    /// Receives each compilation without errors, and returns its cluster to deploy.
    std::function<Result<pipeline::Cluster*>(pipeline::Compilation&)> select;
  };

  Checkout(tools::Project& project, Settings settings, Observer observer, Environment& environment);

  const tools::Project& project() const { return project_; }
  const Settings& settings() const { return settings_; }
  /// Returns whether the last compilation has succeeded.
  bool is_compiled() const { return cluster_ != nullptr; }
  /// Returns whether the last compilation has found errors in the source.
  bool has_errors() const { return run_ != nullptr && run_->sink.has_errors(); }
  /// Each returns a part of the last compilation, which must have succeeded.
  const tools::CompiledProject& compiled() const;
  const pipeline::Cluster& cluster() const;
  /// Returns the path of the cluster's generated directory.
  std::string directory() const;
  /// Returns the directory for images/built.json and the bundles. With signed builds it is a temporary one,
  /// so that nothing in the checkout is changed, or taken for a build.
  std::string build_directory() const;
  /// Returns the sources of the last compilation, with the present herd.lock.
  Snapshot snapshot() const;

  /// Compiles the project as it is.
  bool compile();
  /// Compiles the project, after adding the pins that it lacks.
  bool compile_with_pins();
  /// Makes herd.lock require new builds of `images`.
  bool force_rebuilds(const std::vector<std::string>& images);
  bool ensure_project_id();

  /// Reads the build contexts, and sets `outdated_images`.
  bool find_outdated_images();
  const std::vector<pin::OutdatedBuild>& outdated_images() const { return outdated_; }
  /// Stops comparing the build contexts with the builds, for sources that have only placeholders of them.
  void ignore_contexts() { ignores_contexts_ = true; }
  /// Requires that herd.lock and the generated files are up to date, for `--locked`. That includes the
  /// builds, unless they are signed.
  bool require_up_to_date() const;

  /// Returns whether `generate` has nothing to write.
  bool is_written() const { return is_in_memory_ || (is_lock_current() && is_generated()); }
  /// Writes herd.lock and the generated files, if any is out of date.
  bool generate();
  /// Replaces the cluster's builds in herd.lock, and generates the files again.
  bool write_builds(const std::map<std::string, model::Build>& builds);
  /// Compiles the project with `builds` instead of those in herd.lock. No file is written from now on.
  bool use_builds(const std::map<std::string, model::Build>& builds);
  /// Gives each outdated image the first build of its present source that one of `locks` has, like
  /// `use_builds`.
  bool use_builds_from(const std::vector<sema::Lock>& locks);
  /// Gives each outdated image a placeholder ID, so that its users count as changed in a dry run.
  bool preview_builds();
  bool is_previewed(const std::string& key) const { return previewed_.contains(key); }
  /// Audits the images that have just been built, records them in herd.lock, and generates the files again.
  /// Unless `copies` is null, it receives the files of the images.
  bool record_builds(pin::RegistryLogins& logins, oci::BlobSink* copies);

 private:
  void run_compiler();
  /// Prints the errors of the last compilation, or else selects its cluster.
  bool accept_compilation();
  /// Adds the missing pins to herd.lock, and refreshes those of `refresh`.
  bool update_pins(const std::vector<std::string>& refresh);
  bool write_lock(const sema::Lock& lock, const sema::Lock& previous);
  std::string build_root() const;
  bool is_lock_current() const;
  bool is_generated() const;
  bool fail(const std::string& message) const;
  /// Works like `fail`, but prints "herdc: MESSAGE", as the commands that contact no host do.
  bool fail_locally(const Failure& failure) const;

  tools::Project& project_;
  const Settings settings_;
  const Observer observer_;
  Environment& environment_;
  /// If set, changes of herd.lock and the generated files are not written.
  bool is_in_memory_ = settings_.is_dry_run;
  bool ignores_contexts_ = false;
  std::optional<platform::TemporaryDirectory> temporary_;  ///< set for signed builds
  tools::Project collected_;                               ///< `project_`, read through `collector_`
  SourceCollector* collector_ = nullptr;                   ///< the files of `collected_`
  std::unique_ptr<tools::CompiledProject> run_;
  pipeline::Cluster* cluster_ = nullptr;  ///< owned by `run_`
  std::vector<pin::OutdatedBuild> outdated_;
  std::set<std::string> previewed_;  ///< the keys of the builds with a placeholder ID
};

/// Makes `project` read `lock` instead of its file herd.lock.
void replace_lock_in_memory(tools::Project& project, const sema::Lock& lock);

/// Returns the sources from which `collector`, a view of `project`, has compiled `model`. A file is private
/// if git ignores it in any way.
Snapshot take_snapshot(const SourceCollector& collector, const tools::Project& project,
                       const model::Model& model, const sema::BuildConfig& choices, Environment& environment);

/// Returns the contents of herd.lock and of the manifest of each generated directory below
/// `output_directory`, by the path to commit.
std::map<std::string, std::string> read_tracked_files(const tools::Project& project,
                                                      const std::string& output_directory,
                                                      Environment& environment);

}  // namespace herdc::deploy
