#include "tools/project/staged.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "compiler/formats/artifact/shell_words.h"
#include "compiler/frontend/load/packages.h"
#include "compiler/support/base/parallel.h"
#include "compiler/support/platform/git.h"
#include "tools/plan/conflicts.h"
#include "tools/project/generate.h"
#include "tools/project/known_warnings.h"

namespace herdc::tools {
namespace {

using platform::GitIndex;

/// The differences between a generated directory in the index and its desired contents.
struct StagedDifferences {
  std::vector<std::string> missing, changed, wrong_mode, unexpected;

  bool has_same_files() const { return missing.empty() && changed.empty() && unexpected.empty(); }
};

StagedDifferences compare_with_index(const output::Content& content, const std::string& root,
                                     const GitIndex& index) {
  StagedDifferences found;
  const auto blobs = index.blobs_below(root);
  for (const auto& [path, file] : content.files) {
    const auto blob = blobs.find(path);
    if (blob == blobs.end()) {
      found.missing.push_back(path);
    } else if (!index.has_contents(join_path(root, path), blob->second, file.bytes)) {
      found.changed.push_back(path);
    } else if (blob->second.executable != file.executable) {
      found.wrong_mode.push_back(path);
    }
  }
  for (const auto& [path, blob] : blobs) {
    const bool is_build_output = blob.kind == FileKind::regular && output::is_script_output(path);
    if (!content.files.contains(path) && !is_build_output) found.unexpected.push_back(path);
  }
  return found;
}

/// Returns the staged manifest of `root`, or an empty one. Reports an error and returns std::nullopt if this
/// version of herdc cannot use it.
std::optional<output::Manifest> read_staged_manifest(const std::string& root, GitIndex& index,
                                                     DiagnosticSink& sink) {
  constexpr std::uint64_t max_bytes = 256u << 20;
  const std::string name(output::manifest_name);
  const auto text = index.files(root, GitIndex::Scope::tracked)->read(name, max_bytes);
  if (!text) return output::Manifest{};
  auto manifest = output::parse_manifest(*text, join_path(root, name), sink);
  const std::string version(pipeline::version());
  if (manifest && !output::check_not_newer(*manifest, version, join_path(root, name), sink)) {
    return std::nullopt;
  }
  return manifest;
}

void report_outdated(const StagedDifferences& found, const output::Manifest& manifest,
                     const std::string& root, const std::string& build_command, const GitIndex& index,
                     DiagnosticSink& sink) {
  std::vector<std::string> obsolete, foreign;
  for (const auto& path : found.unexpected) {
    (manifest.files.contains(path) ? obsolete : foreign).push_back(path);
  }

  auto& error = sink.report(catalog::commit_outdated, {}, root, "does not match its source");
  const auto list = [&](std::string_view label, const std::vector<std::string>& paths) {
    if (paths.empty()) return;
    error.with_note({}, fmt::format("{} {}: {}", paths.size(), label, backend::abbreviated_list(paths)));
  };
  list("missing", found.missing);
  list("outdated or edited", found.changed);
  list("no longer generated", obsolete);
  list("not in the manifest", foreign);

  error.with_hint(fmt::format("run `{}` and `git add {}`, and stage the source that you built", build_command,
                              artifact::posix_word(root)));
  if (!foreign.empty()) error.with_hint("move the files that herdc did not generate out of that directory");
  const auto is_ignored = [&](const std::string& path) { return index.is_external(join_path(root, path)); };
  if (const auto ignored = std::ranges::find_if(found.missing, is_ignored); ignored != found.missing.end()) {
    error.with_hint(fmt::format("git ignores `{}`; remove that pattern, or use `git add --force`",
                                join_path(root, *ignored)));
  }
}

/// Reports the generated files that `herdc build` would refuse to overwrite, because they were edited.
void report_edited(const StagedDifferences& found, const output::Manifest& manifest, const std::string& root,
                   GitIndex& index, DiagnosticSink& sink) {
  const auto files = index.files(root, GitIndex::Scope::tracked);
  std::vector<std::string> edited;
  for (const auto& path : found.changed) {
    if (path == output::manifest_name) continue;
    const auto bytes = files->read(path, output::max_file_bytes);
    if (!bytes || output::provenance(manifest, path, *bytes) == output::Provenance::unknown) {
      edited.push_back(path);
    }
  }
  if (edited.empty()) return;
  sink.report(catalog::commit_outdated, {}, root,
              "has manual edits, which would stop the build after the merge")
      .with_note({}, fmt::format("{} edited: {}", edited.size(), backend::abbreviated_list(edited)))
      .with_hint("restore these files from git, and change the source instead");
}

/// Reports what `herdc build` would change in a checkout of the index. If a job `builds_after_merge`, reports
/// only what would stop that job.
void check_staged_output(const Project& project, CompiledProject& run, const std::string& directory,
                         GitIndex& index, bool builds_after_merge) {
  const auto& c = run.compilation;
  auto build_command = "herdc build " + artifact::posix_word(path_in(project, project.entry));
  if (directory != path_in(project, "generated")) build_command += " -o " + artifact::posix_word(directory);

  for (const auto& cluster : c.clusters) output::validate(cluster.tree, run.sink);
  if (run.sink.has_errors()) return;
  if (const auto lock = path_in(project, pipeline::lock_file); index.is_external(lock)) {
    run.sink.report(catalog::commit_outdated, {}, lock, "is missing, because git ignores it")
        .with_hint(fmt::format("run `git add --force {}`", artifact::posix_word(lock)));
  } else if (builds_after_merge ? c.lock.conflicted : !(c.lock == c.lowered.lock)) {
    run.sink.report(catalog::commit_outdated, {}, lock, describe_stale_lock(c))
        .with_hint(fmt::format("run `{}` and `git add {}`", build_command, artifact::posix_word(lock)));
  }
  for (const auto& cluster : c.clusters) {
    output::Content content;
    output::fill(content, cluster.tree, facts_of(project, cluster));
    const auto root = join_path(directory, cluster.tree.name);
    const auto found = compare_with_index(content, root, index);
    if (found.has_same_files()) {
      report_wrong_modes(found.wrong_mode, root, run.sink);
    } else if (const auto manifest = read_staged_manifest(root, index, run.sink)) {
      if (builds_after_merge) {
        report_edited(found, *manifest, root, index, run.sink);
      } else {
        report_outdated(found, *manifest, root, build_command, index, run.sink);
      }
    }
  }
}

/// Adds the usual remedy to a failure of git to read `revision`.
Failure with_fetch_advice(const Failure& failure, const std::string& revision) {
  return {fmt::format("{}; in a partial clone, `git diff {}` fetches its files",
                      split(failure.message, "\n").front(), artifact::posix_word(revision))};
}

/// A committed project, with the ignored files of the staged one, without which it may not compile. No check
/// of a plan depends on the contents of its build contexts, so they are not read.
class BaselineFiles : public FileSystem {
 public:
  BaselineFiles(std::unique_ptr<FileSystem> committed, std::string revision, const Project& staged,
                GitIndex& index)
      : committed_(std::move(committed)),
        revision_(std::move(revision)),
        staged_{staged.root, staged.entry, index.files(staged.root, GitIndex::Scope::inputs)},
        index_(index) {}

  FileStatus status(const std::string& path) const override { return source_of(path).status(path); }
  Result<std::string> read(const std::string& path, std::uint64_t max_bytes) const override {
    const auto& files = source_of(path);
    if (const auto submodule = &files == committed_.get() ? "" : find_absent_submodule(path);
        !submodule.empty()) {
      failure_ =
          Failure{fmt::format("its commit of the submodule {0} has not been fetched; run `git -C {0} fetch`, "
                              "with `--unshallow` if that is a shallow clone",
                              artifact::posix_word(path_in(staged_, submodule)))};
    }
    auto text = files.read(path, max_bytes);
    if (text) return text;
    const auto file = files.status(path);
    if (file.kind == FileKind::regular && file.size <= max_bytes) {
      failure_ = with_fetch_advice(text.failure(), revision_);
    }
    return text;
  }
  Result<std::vector<std::string>> list(const std::string& path) const override {
    auto names = source_of(path).list(path);
    const auto staged_names = staged_.files->list(path);
    if (!names || !staged_names) return names;
    for (const auto& name : *staged_names) {
      const auto at = std::ranges::lower_bound(*names, name);
      if ((at == names->end() || *at != name) && is_external(join_path(path, name))) names->insert(at, name);
    }
    return names;
  }
  Result<std::string> read_link(const std::string& path) const override {
    auto target = source_of(path).read_link(path);
    if (!target && status(path).kind == FileKind::symlink) {
      failure_ = with_fetch_advice(target.failure(), revision_);
    }
    return target;
  }
  /// Must not use the summaries of the index, which the thread of the staged project changes.
  Result<std::string> summary(const std::string&, std::string_view, const Summarize&) const override {
    return std::string();
  }
  bool is_stored_as(const std::string& path, std::string_view bytes) const override {
    return source_of(path).is_stored_as(path, bytes);
  }
  std::string location() const override { return committed_->location(); }

  /// Returns why a file that the commit has could not be read, if that has happened since the last call.
  std::optional<Failure> take_failure() const { return std::exchange(failure_, std::nullopt); }

 private:
  bool is_external(const std::string& path) const {
    return index_.is_external(join_path(staged_.root, path));
  }

  /// Returns the submodule of the index that contains `path` if the commit lacks all its files, or else "".
  std::string find_absent_submodule(const std::string& path) const {
    for (auto directory = parent_path(path);
         !directory.empty() && committed_->status(directory).kind == FileKind::missing;
         directory = parent_path(directory)) {
      const auto above =
          parent_path(directory).empty() ? staged_.root : path_in(staged_, parent_path(directory));
      if (index_.blobs_below(above).contains(base_name(directory))) return directory;
    }
    return "";
  }

  const FileSystem& source_of(const std::string& path) const {
    return committed_->status(path).kind == FileKind::missing && is_external(path) ? *staged_.files
                                                                                   : *committed_;
  }

  const std::unique_ptr<FileSystem> committed_;
  const std::string revision_;
  const Project staged_;  ///< has a view of its own, because another thread compiles the staged project
  const GitIndex& index_;
  mutable std::optional<Failure> failure_;
};

/// The commit that a change is compared with. Only a first commit has none, and only one that git has
/// reproduced exactly can be said not to compile. In any other case, passing would hide a loss of data.
class Baseline {
 public:
  /// Leaves `project()` null before a first commit.
  Status open(const Project& staged, GitIndex& index, const std::string& revision, Notes& notes,
              platform::Environment& environment) {
    revision_ = revision;
    auto committed = open_committed(staged, revision, gaps_, environment);
    std::ranges::copy(std::exchange(gaps_, {}), std::back_inserter(notes));  // so far, only a rename
    if (committed) {
      auto files = std::make_unique<BaselineFiles>(std::move(committed->files), revision, staged, index);
      files_ = files.get();
      project_ = Project{committed->root, committed->entry, std::move(files)};
    } else if (platform::precedes_first_commit(staged.root, revision, environment)) {
      notes.push_back(
          fmt::format("there is no commit `{}` to compare with, so the change is not checked", revision));
    } else if (platform::commit_id(staged.root, revision, environment).empty()) {
      return cannot_compare(
          "git cannot find that commit; check its name, and fetch it, which in a shallow clone may need "
          "`git fetch --unshallow`");
    } else {
      return cannot_compare(with_fetch_advice(committed.failure(), revision).message);
    }
    return success();
  }

  const Project* project() const { return project_ ? &*project_ : nullptr; }

  /// See `precompile_baseline`.
  void precompile(const CompileSettings& settings) {
    if (!project_) return;
    precompiled_ = precompile_baseline(*project_, without_date(settings));
    // An unreadable file may belong to an environment that is not compared, which `compile` will show.
    if (files_->take_failure()) precompiled_.clear();
  }

  /// Compiles the baseline of `now`. The result may have errors.
  Result<std::unique_ptr<CompiledProject>> compile(const CompileSettings& settings,
                                                   const CompiledProject& now, Notes& notes) {
    files_->take_failure();  // the checks do not depend on what was read after the last compilation
    auto run = compile_baseline(*project_, revision_, without_date(settings), now, notes,
                                std::move(precompiled_[settings.choices.environment]));
    if (const auto failure = files_->take_failure()) return cannot_compare(failure->message);
    if (run->sink.has_errors() && !gaps_.empty()) return cannot_compare(join(gaps_, "; "));
    std::ranges::copy(gaps_, std::back_inserter(notes));
    return run;
  }

 private:
  /// A suppression that has expired since the commit must not disable the checks.
  static CompileSettings without_date(CompileSettings settings) {
    settings.today.clear();
    return settings;
  }

  Failure cannot_compare(std::string_view reason) const {
    return {fmt::format("cannot compare the change with `{}`: {}", revision_, reason)};
  }

  std::string revision_;
  Notes gaps_;  ///< one for each file that git could not reproduce exactly
  std::optional<Project> project_;
  const BaselineFiles* files_ = nullptr;  ///< those of `project_`
  Precompiled precompiled_;
};

/// Sets the digest of each context to that of its recorded build. Returns false if there is no such build.
bool use_recorded_digests(CompiledProject& run) {
  bool has_builds = false;
  for (auto& cluster : run.compilation.clusters) {
    for (auto& [id, context] : cluster.images.contexts) {
      if (const auto* build = context.any_build(); build != nullptr && !build->context.empty()) {
        context.checkout_digest = build->context;
        has_builds = true;
      }
    }
  }
  return has_builds;
}

/// Runs the checks of a plan, and reports to the sink of `run`. Returns the compilation of `baseline`, whose
/// sink has some of their findings, or null if it has errors. Fails if it cannot be read.
Result<std::unique_ptr<CompiledProject>> check_change(Baseline& committed, CompiledProject& run,
                                                      const std::string& environment, CommitSettings settings,
                                                      Notes& notes) {
  settings.compile.choices.environment = environment;
  auto compiled = committed.compile(settings.compile, run, notes);
  if (!compiled) return compiled.failure();
  const auto& baseline = *committed.project();
  auto& before = **compiled;
  if (before.sink.has_errors()) {
    notes.push_back(fmt::format("{} does not compile in {}, so the change is not checked",
                                path_in(baseline, baseline.entry), settings.baseline));
    return std::unique_ptr<CompiledProject>();
  }
  const auto directory = std::filesystem::path(settings.output_directory).lexically_proximate(baseline.root);
  if (!settings.compile.selection.builds_after_merge) {
    note_outdated_output(baseline, settings.baseline, settings.compile, before, directory.string(), notes);
  }
  use_recorded_digests(before);
  for (const auto& cluster : compare(before, run, {})) {
    if (cluster.removed.empty()) continue;
    const auto* remover = cluster.needs_planner.empty()
                              ? "The playbook will remove the containers, and so will `herdc deploy --prune`"
                              : "`herdc deploy --prune` will remove the containers";
    notes.push_back(fmt::format("this commit removes {} from {}. {}; the data stays",
                                join(cluster.removed, ", "), cluster.cluster, remover));
  }
  return compiled;
}

/// Returns the staged files named `name` below `directory`, outer ones first. Omits those that are further
/// inside a package or a generated directory.
std::vector<std::string> find_staged(std::string_view name, const std::string& directory,
                                     const GitIndex& index) {
  const auto blobs = index.blobs_below(directory);
  const auto prefix = directory == "." ? "" : directory.substr(0, directory.find_last_not_of('/') + 1);
  std::vector<std::string> found;
  for (const auto& [path, blob] : blobs) {
    if (base_name(path) != name) continue;
    const auto is_foreign = [&](const std::string& above) {
      return blobs.contains(join_path(above, sema::package_file)) ||
             blobs.contains(join_path(above, output::manifest_name));
    };
    if (std::ranges::none_of(output::directories_above(parent_path(path)), is_foreign)) {
      found.push_back(join_path(prefix, path));
    }
  }
  std::ranges::stable_sort(found, {}, [](const std::string& path) { return std::ranges::count(path, '/'); });
  return found;
}

}  // namespace

Result<StagedProjects> open_staged(const std::string& path, platform::Environment& environment) {
  const auto root_of = [](const std::string& file) {
    return parent_path(file).empty() ? "." : parent_path(file);
  };
  const bool is_directory = static_cast<bool>(environment.open(path));
  auto index = GitIndex::open(is_directory ? path : root_of(path), environment);
  if (!index) return index.failure();

  StagedProjects staged{.index = std::move(*index)};
  std::vector entries{path};
  if (is_directory) {
    entries = find_staged(default_entry, path, *staged.index);
    for (const auto& manifest : find_staged(output::manifest_name, path, *staged.index)) {
      staged.generated_directories.push_back(parent_path(manifest));
    }
  }
  for (const auto& entry : entries) {
    const auto root = root_of(entry);
    staged.projects.push_back({root, base_name(entry), staged.index->files(root, GitIndex::Scope::inputs)});
  }
  return staged;
}

std::string find_missing_entry(const std::string& generated_directory, GitIndex& index) {
  const auto output_directory = parent_path(generated_directory);
  if (base_name(output_directory) != "generated") return "";  // with `--output`, the source can be anywhere
  DiagnosticSink unread;
  const auto manifest = read_staged_manifest(generated_directory, index, unread);
  if (!manifest) return "";
  const auto project = index.files(output_directory + "/..", GitIndex::Scope::tracked);
  const auto& entry = manifest->facts.entry;
  return project->status(entry).kind == FileKind::missing ? join_path(parent_path(output_directory), entry)
                                                          : "";
}

Result<ProjectCheck> check_commit(const Project& project, GitIndex& index, const CommitSettings& settings,
                                  Notes& notes, platform::Environment& environment) {
  Baseline baseline;
  auto opened = success();
  ProjectCheck check;
  std::vector<std::size_t> compiled;  // the runs whose source has no error
  const auto check_staged = [&] {
    check = compile_environments(project, settings.compile, compile_project(project, settings.compile));
    for (std::size_t i = 0; i < check.runs.size(); ++i) {
      if (check.runs[i]->sink.has_errors()) continue;
      compiled.push_back(i);
      check_staged_output(project, *check.runs[i], settings.output_directory, index,
                          settings.compile.selection.builds_after_merge);
    }
  };
  const auto prepare_baseline = [&] {
    opened = baseline.open(project, index, settings.baseline, notes, environment);
    baseline.precompile(settings.compile);
  };
  run_concurrently(check_staged, prepare_baseline);
  if (!opened) return opened.failure();

  ProjectCheck earlier;
  for (const auto i : compiled) {
    auto& run = check.runs[i];
    if (baseline.project() == nullptr) {  // otherwise this is among the checks of the change
      if (const auto checked = check_builds(project, *run); !checked) return checked.failure();
      continue;
    }
    // The digest of a context only tells whether a recorded build is outdated.
    if (use_recorded_digests(*run)) {
      if (const auto hashed = hash_contexts(project, *run, false); !hashed) return hashed.failure();
    }
    auto before = check_change(baseline, *run, check.environments[i], settings, notes);
    if (!before) return before.failure();
    if (*before != nullptr) {
      earlier.runs.push_back(std::move(*before));
      earlier.environments.push_back(check.environments[i]);
    }
  }

  merge_findings(check);
  for (auto& found : check.found) diff::drop_option_hint(found.diagnostic);
  merge_findings(earlier);
  mark_known_warnings(check, earlier);
  for (auto& found : earlier.found) {
    found.diagnostic.with_note({}, "this location is in " + settings.baseline);
    check.found.push_back(std::move(found));
  }
  check.baselines = std::move(earlier.runs);
  return check;
}

}  // namespace herdc::tools
