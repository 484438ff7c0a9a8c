#include <fmt/format.h>

#include <filesystem>
#include <ostream>

#include "compiler/cli/commands.h"
#include "compiler/cli/restoration.h"
#include "compiler/deploy/checkout/checkout.h"
#include "compiler/deploy/executor/local_history.h"
#include "compiler/formats/artifact/advice.h"
#include "compiler/model/views.h"
#include "compiler/output/paths.h"
#include "compiler/pipeline/registry.h"
#include "compiler/support/base/line_diff.h"
#include "compiler/support/base/overlay_file_system.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/git.h"
#include "compiler/support/platform/process.h"

/// `herdc history` and `herdc rollback`.
namespace herdc::cli {
namespace {

using deploy::HistoryEntry;

Result<const HistoryEntry*> find_entry(const deploy::History& history, const std::string& prefix) {
  const auto found = deploy::entries_at(history, prefix);
  if (found.size() == 1) return found.front();
  return Failure{fmt::format("`{}` matches {} of `herdc history`", prefix,
                             found.empty() ? "no entry" : "several entries")};
}

/// Returns the contents of the files of `project` that differ from `snapshot`, by path. A missing one is
/// empty.
std::map<std::string, std::string> differing_files(const Project& project, const deploy::Snapshot& snapshot) {
  std::map<std::string, std::string> files;
  for (const auto& [path, bytes] : snapshot.sources.files) {
    if (snapshot.placeholders.contains(path)) continue;
    const auto present = project.files->read(path, output::max_file_bytes);
    if (!present || *present != bytes) files[path] = present ? *present : "";
  }
  return files;
}

/// Returns the sources of the entry that `prefix` selects, from this machine if it has them.
Result<deploy::Snapshot> find_sources(const deploy::History& history, const std::string& prefix,
                                      Remote& remote, Environment& environment) {
  const deploy::LocalHistory local(remote.scope().cluster, environment);
  const auto own = local.entries();
  const auto entry = find_entry(history, prefix);
  if (!entry) return entry.failure();
  if (const auto stored = find_entry(own, prefix)) return local.sources(**stored);
  remote.emit(
      Event::finding("warning: these sources come from a host, which can forge them; review the patch"));
  return deploy::read_snapshot(remote.hosts(), **entry);
}

Status print_patch(const Project& project, const deploy::History& history, const std::string& prefix,
                   Remote& remote, Environment& environment) {
  const auto snapshot = find_sources(history, prefix, remote, environment);
  if (!snapshot) return snapshot.failure();
  const auto files = differing_files(project, *snapshot);
  const auto name_of = [&](const std::string& path) {
    return std::filesystem::path(path_in(project, path)).lexically_normal().string();
  };
  for (const auto& [path, present] : files) {  // patch would misread or skip these names
    if (path.find_first_of(" \t\"\\") != std::string::npos) {
      return Failure{fmt::format("a patch cannot name the file `{}`", path)};
    }
    if (levels_up(path) > 0 && levels_up(name_of(path)) > 0) {
      return Failure{fmt::format("a patch cannot name `{}`; run this at the top of the repository", path)};
    }
  }
  for (const auto& [path, present] : files) {
    if (const auto patch = unified_diff(name_of(path), present, snapshot->sources.files.at(path));
        platform::output_is_terminal()) {
      remote.emit(Event::output(patch));
    } else {
      environment.out << patch;
    }
  }
  return success();
}

/// Selects an earlier version, and deploys it. Its sources decide what runs as root on every host, so they
/// come from git or from the local history. Those of a host are used only after the user has seen them.
class RollbackCommand {
 public:
  RollbackCommand(const Project& project, const Options& options, Environment& environment)
      : project_(project), options_(options), environment_(environment), remote_(options_, environment) {}

  int run() {
    if (!compile_current()) return exit_fatal;
    auto status = connect();
    if (status) status = choose_version();
    if (!status) return report_fatal(status.failure().message, environment_);
    const int result = deploy_restored(restored_, restoration_, remote_, options_, environment_);
    if (!options_.dry_run && (result == exit_success || has_completed_steps())) advise();
    return result;
  }

 private:
  /// The current version only supplies the hosts and the secrets, so the last commit is a fallback.
  bool compile_current() {
    if (compile(*project_.files)) return true;
    if (auto files = platform::open_revision(project_.root, "HEAD", git_notes_, environment_)) {
      head_ = std::move(*files);
      if (compile(*head_)) {
        environment_.err << "note: the working tree has errors, so the hosts and secrets are those of HEAD\n";
        return true;
      }
      compile(*project_.files);
    }
    show_diagnostics(*current_, options_, environment_);
    return false;
  }

  /// Sets `current_`, and returns whether it has no errors.
  bool compile(const FileSystem& files) {
    auto collector = std::make_unique<deploy::SourceCollector>(files);
    collector_ = collector.get();
    collected_.files = std::move(collector);
    current_ = compile_project(collected_, options_, environment_);
    return !current_->sink.has_errors();
  }

  Status connect() {
    const auto cluster = select_cluster(current_->compilation, options_);
    if (!cluster) return cluster.failure();
    const auto limit = std::exchange(options_.remote.hosts, {});  // every host may have a part of the history
    auto status = remote_.select(current_->compilation, **cluster);
    options_.remote.hosts = limit;
    if (!status) return status;
    current_sources_ =
        deploy::take_snapshot(*collector_, project_, (*cluster)->model, options_.choices, environment_);
    restoration_.entry = history_entry(project_, options_, environment_);
    restoration_.ancestry = deploy::ancestry_of(project_.root, current_sources_, (*cluster)->model);
    restoration_.hosts = remote_.scope().cluster.hosts;
    if (head_ && has_evicted_since_head()) {
      return Failure{
          "HEAD has a host that your last deployment has removed; fix the errors in the working tree"};
    }
    current_builds_ = (*cluster)->model.builds;
    const auto signers = deploy::read_signers(project_);
    if (!signers) return signers.failure();
    restoration_.signers = *signers;
    for (const auto& declaration : (*cluster)->model.declarations) {  // also the unused ones
      if (const auto secret = model::as<model::SecretView>(declaration)) {
        if (auto source = backend::source_of(secret)) restoration_.secrets[secret->name] = std::move(*source);
      }
    }
    for (const auto& [name, source] : remote_.scope().cluster.secrets) restoration_.secrets[name] = source;
    return remote_.open();
  }

  /// Returns whether this machine has deployed uncommitted changes that remove one of the hosts of HEAD.
  bool has_evicted_since_head() {
    const deploy::LocalHistory local(remote_.scope().cluster, environment_);
    const auto own = local.entries();
    if (own.empty() || own.back().commit != restoration_.entry.commit || !own.back().is_modified) {
      return false;
    }
    const auto snapshot = local.sources(own.back());
    if (!snapshot) return false;

    const Project deployed{project_.root, snapshot->sources.entry, deploy::open_sources(snapshot->sources)};
    const auto run = compile_project(deployed, options_, environment_);
    const auto selected = select_cluster(run->compilation, options_);
    if (run->sink.has_errors() || !selected) return false;
    const auto& cluster = **selected;
    const auto last = backend::describe_deployment(
        {cluster.model, cluster.graph, cluster.images, run->compilation.sources, backend::engines()},
        cluster.tree);
    return !require_present_hosts(restoration_.hosts, last.hosts, options_);
  }

  /// Sets `restored_` from --to, which is a commit or an entry of the history.
  Status choose_version() {
    const deploy::LocalHistory local(remote_.scope().cluster, environment_);
    const auto own = local.entries();
    const auto& wanted = options_.remote.entry;
    if (const auto commit = wanted.empty() ? "" : platform::commit_id(project_.root, wanted, environment_);
        !commit.empty()) {
      // The commit itself lacks the builds that its deployment has added to herd.lock.
      const auto* entry = deploy::deployment_of(own, commit);
      return entry != nullptr ? use_entry(*entry, local.sources(*entry)) : use_commit(commit);
    }

    const auto history = deploy::read_history(remote_.hosts(), remote_.emit);
    if (!history) return history.failure();
    const auto entry = select_entry(*history);
    if (!entry) return entry.failure();
    // The hosts' history may point at any entry, so the local one must confirm the choice.
    const bool is_plausible = !wanted.empty() || deploy::can_be_previous(own, (*entry)->id);
    const auto stored = find_entry(own, wanted.empty() ? (*entry)->id : wanted);
    return stored && is_plausible ? use_entry(**stored, local.sources(**stored))
                                  : use_sources_of_host(**entry);
  }

  Result<const HistoryEntry*> select_entry(const deploy::History& history) const {
    const auto& wanted = options_.remote.entry;
    if (wanted.empty()) {
      if (const auto* previous = deploy::previous_deployment(history)) return previous;
      return Failure{"the history has no earlier successful deployment; use `--to COMMIT`"};
    }
    if (!deploy::entries_at(history, wanted).empty()) return find_entry(history, wanted);
    if (const auto* entry = deploy::deployment_of(history, wanted)) return entry;  // this checkout lacks it
    return Failure{fmt::format("`--to`: `{}` is neither an entry of `herdc history` nor a commit", wanted)};
  }

  Status use_commit(const std::string& commit) {
    git_notes_.clear();
    auto files = platform::open_revision(project_.root, commit, git_notes_, environment_);
    if (!files) return files.failure();
    auto overlay = std::make_unique<OverlayFileSystem>(std::move(*files));
    for (const auto& path : current_sources_.private_files) {  // no commit has them
      overlay->contents[path] = current_sources_.sources.files.at(path);
    }
    restored_.files = std::move(overlay);
    compile_project(restored_, options_, environment_);  // the notes are about the files that it reads
    if (!git_notes_.empty()) {
      return Failure{fmt::format("cannot reproduce the files of that commit; check it out and deploy it: {}",
                                 git_notes_.front())};
    }
    restoration_.entry.commit = commit;
    restoration_.entry.is_modified = false;
    remote_.emit(Event::phase(fmt::format("Roll back to commit {:.12}", commit)));
    return success();
  }

  /// Shows how the sources of `entry` differ from the current ones, and uses them only with --trust.
  Status use_sources_of_host(const HistoryEntry& entry) {
    auto snapshot = deploy::read_snapshot(remote_.hosts(), entry);
    if (!snapshot) return snapshot.failure();
    const auto current = deploy::without_private_files(current_sources_, "");
    const auto differences = deploy::describe_differences(current.sources, snapshot->sources);
    if (!differences) {
      return Failure{fmt::format("cannot use the sources from the hosts: {}; use `--to COMMIT`",
                                 differences.failure().message)};
    }
    if (!differences->empty()) {
      remote_.emit(Event::phase("The sources from the hosts differ from the current ones:"));
      remote_.emit(Event::output(*differences));
      if (!options_.remote.trust) {
        // Unlike its ID, the digest does not let a host exchange the sources after the review.
        return Failure{artifact::advice(
            "the sources of that deployment come from a host, which can forge them; review the differences "
            "above, and repeat the command with `--to {} --trust`; or select a reviewed commit with `--to "
            "COMMIT`",
            digest_of(entry))};
      }
    }

    // The differences do not show the contents of these files, so the host must not be able to empty them.
    std::ranges::set_intersection(current_sources_.private_files, snapshot->placeholders,
                                  std::inserter(snapshot->private_files, snapshot->private_files.end()));
    for (const auto& path : snapshot->private_files) {
      if (!current_sources_.private_files.contains(path)) {
        return Failure{fmt::format(
            "that version needs `{}`, which git ignores and the current source does not use; roll back on "
            "the machine that deployed it, or use `--to COMMIT`",
            path)};
      }
      remote_.emit(
          Event::finding(fmt::format("note: git ignores `{}`, so its current contents are deployed", path)));
      snapshot->sources.files[path] = current_sources_.sources.files.at(path);
    }
    restoration_.known_builds = current_builds_;
    return use_entry(entry, std::move(snapshot));
  }

  /// Returns whether git alone can restore the version: its builds are on the hosts, and no host has named
  /// its commit.
  bool is_restorable_from_git(const HistoryEntry& entry) const {
    const bool is_from_host = restoration_.known_builds.has_value();
    return restoration_.signers && !is_from_host && !entry.is_modified && !entry.commit.empty();
  }

  static std::string digest_of(const HistoryEntry& entry) {
    return entry.sources.substr(0, deploy::sources_digits);
  }

  Status use_entry(const HistoryEntry& entry, Result<deploy::Snapshot> snapshot) {
    if (!snapshot) return snapshot.failure();
    snapshot_ = std::move(*snapshot);
    restored_digest_ = digest_of(entry);
    restoration_.private_files = snapshot_.private_files;
    restored_.entry = snapshot_.sources.entry;
    restored_.files = deploy::open_sources(snapshot_.sources);
    options_.choices.params = snapshot_.sources.choices.params;
    restoration_.entry.restores = entry.id;
    restoration_.entry.commit = entry.commit;
    restoration_.entry.is_modified = entry.is_modified;
    remote_.emit(Event::phase(printable(
        fmt::format("Roll back to {}: `{}` by {}@{}", entry.id, entry.command, entry.user, entry.machine))));
    return success();
  }

  /// Returns whether the version is deployed, even if the cluster is unhealthy.
  bool has_completed_steps() {
    const auto own = deploy::LocalHistory(remote_.scope().cluster, environment_).entries();
    return std::ranges::any_of(
        own, [&](const auto& entry) { return entry.id == restoration_.entry.id && entry.has_succeeded(); });
  }

  /// Prints the commands that bring the working tree in line with the restored version.
  void advise() {
    const auto& entry = restoration_.entry;
    std::vector<std::string> steps;
    if (entry.restores.empty() || is_restorable_from_git(entry)) {
      // Earlier secrets files would undo rotations, and lack the values that were added since.
      const auto secrets_files = path_in(project_, "herd.secrets*.yml");
      steps.push_back("git restore " + artifact::command_line({"--source=" + entry.commit.substr(0, 12), "--",
                                                               project_.root, ":(exclude)" + secrets_files}));
      if (!project_.files->location().empty()) {
        steps.emplace_back("# also restore any file that the project uses outside its directory");
      }
    } else {
      std::vector<std::string> paths;
      for (const auto& [path, present] : differing_files(project_, snapshot_)) {
        paths.push_back(path_in(project_, path));
      }
      if (paths.empty()) return;
      steps.push_back(fmt::format("herdc history --diff {} | patch -p0    # changes {}",
                                  artifact::command_line({restored_digest_}), printable(join(paths, ", "))));
      if (std::ranges::any_of((*select_cluster(current_->compilation, options_))->images.contexts,
                              [](const auto& image) { return image.second.source != nullptr; })) {
        steps.emplace_back("# also revert any change to the build contexts of images");
      }
    }
    steps.emplace_back("herdc build");
    remote_.emit(Event::summary(
        "The working tree was not changed, so the next deployment would undo this. To keep it, "
        "commit the result of:",
        steps));
  }

  const Project& project_;
  Options options_;
  Environment& environment_;
  Remote remote_;
  std::vector<std::string> git_notes_;
  std::unique_ptr<FileSystem> head_;
  Project collected_{project_.root, project_.entry, nullptr};
  deploy::SourceCollector* collector_ = nullptr;  ///< the files of `collected_`
  std::unique_ptr<CompiledProject> current_;
  deploy::Snapshot current_sources_;
  deploy::Builds current_builds_;
  Project restored_{project_.root, project_.entry, nullptr};
  deploy::Snapshot snapshot_;    ///< of `restored_`, unless that is a commit
  std::string restored_digest_;  ///< the same
  Restoration restoration_;
};

}  // namespace

int run_history(const Options& options, Environment& environment) {
  return with_remote(options, environment, [&](const Project& project, pipeline::Cluster&, Remote& remote) {
    auto history = deploy::read_history(remote.hosts(), remote.emit);
    if (!history) return report_fatal(history.failure().message, environment), Remote::exit_status(false);
    if (const auto& prefix = options.remote.entry; !prefix.empty()) {
      const auto status = print_patch(project, *history, prefix, remote, environment);
      return status ? exit_success : report_fatal(status.failure().message, environment);
    }
    if (const auto tail = options.remote.tail; tail && *tail < std::ssize(*history)) {
      history->erase(history->begin(), history->end() - *tail);
    }
    remote.output.print_history(*history);
    return exit_success;
  });
}

int run_rollback(const Options& options, Environment& environment) {
  if (const auto status = require_confirmable(options); !status) {
    return report_fatal(status.failure().message, environment);
  }
  const auto project = open_project(options.file, environment);
  return project ? RollbackCommand(*project, options, environment).run() : exit_fatal;
}

}  // namespace herdc::cli
