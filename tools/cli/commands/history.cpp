#include <fmt/format.h>

#include <filesystem>
#include <ostream>

#include "compiler/formats/artifact/advice.h"
#include "compiler/model/views.h"
#include "compiler/output/paths.h"
#include "compiler/pipeline/registry.h"
#include "compiler/support/base/line_diff.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/git.h"
#include "compiler/support/platform/process.h"
#include "tools/cli/commands.h"
#include "tools/cli/restoration.h"
#include "tools/deploy/checkout/checkout.h"
#include "tools/deploy/checkout/earlier_version.h"

/// `herdc history` and `herdc rollback`.
namespace herdc::cli {
namespace {

using deploy::HistoryEntry;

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

Status print_patch(const Project& project, const deploy::History& history, const std::string& prefix,
                   Remote& remote, Environment& environment) {
  const deploy::LocalHistory local(remote.scope().cluster, environment);
  const auto snapshot = deploy::find_sources(history, prefix, local);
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

/// Selects an earlier version, and deploys it.
class RollbackCommand {
 public:
  RollbackCommand(const Project& project, const Options& options, Environment& environment)
      : project_(project), options_(options), environment_(environment), remote_(options_, environment) {
    options_.tolerates_harm = true;  // also in the present source, which may be as old as the earlier one
  }

  int run() {
    if (!compile_current()) return exit_fatal;
    auto status = connect();
    if (status) status = choose_version();
    if (!status) return report_fatal(status.failure().message, environment_);
    restoration_.builds.later_locks.push_back(current_->compilation.lock);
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
    const auto snapshot = deploy::uncommitted_deployment(local, restoration_.entry.commit);
    if (!snapshot) return false;

    const Project deployed{project_.root, snapshot->sources.entry, deploy::open_sources(snapshot->sources)};
    const auto run = compile_project(deployed, options_, environment_);
    const auto selected = select_cluster(run->compilation, options_);
    if (run->sink.has_errors() || !selected) return false;
    const auto& cluster = **selected;
    const auto last = backend::describe_deployment(
        {cluster.model, cluster.graph, cluster.images, run->compilation.sources, backend::engines()},
        cluster.tree);
    return !deploy::require_present_hosts(restoration_.hosts, last.hosts, options_.remote.former_hosts);
  }

  /// Sets `restored_` from --to, which is a commit or an entry of the history.
  Status choose_version() {
    const deploy::LocalHistory local(remote_.scope().cluster, environment_);
    const auto& wanted = options_.remote.entry;
    if (const auto commit = wanted.empty() ? "" : platform::commit_id(project_.root, wanted, environment_);
        !commit.empty()) {
      // Only the copy has the files that git ignores, and the builds that were never committed.
      const auto own = local.entries();
      const auto* entry = deploy::deployment_of(own, commit);
      return entry == nullptr ? use_commit(commit) : use_copy(*entry, local);
    }
    const auto history = deploy::read_history(remote_.hosts(), remote_.emit);
    if (!history) return history.failure();
    const auto entry = deploy::find_own_entry(wanted, *history, local.entries(), project_.root, environment_);
    return entry ? use_copy(*entry, local) : entry.failure();
  }

  Status use_commit(const std::string& commit) {
    git_notes_.clear();
    auto version = deploy::open_commit(project_.root, commit, current_sources_, git_notes_, environment_);
    if (!version) return version.failure();
    restored_.files = std::move(version->files);
    restoration_.builds.later_locks = std::move(version->later_locks);
    compile_project(restored_, options_, environment_);  // the notes are about the files that it reads
    if (!git_notes_.empty()) {
      return Failure{
          fmt::format("cannot reproduce the files of that commit: {}\n"
                      "Undo the later commits with `git revert`, and deploy the result.",
                      git_notes_.front())};
    }
    restoration_.entry.commit = commit;
    restoration_.entry.is_modified = false;
    remote_.emit(Event::phase(fmt::format("Roll back to commit {:.12}", commit)));
    return success();
  }

  /// Returns whether git alone can restore the version, because its builds are on the hosts.
  bool is_restorable_from_git(const HistoryEntry& entry) const {
    return restoration_.signers && !entry.is_modified && !entry.commit.empty();
  }

  Status use_copy(const HistoryEntry& entry, const deploy::LocalHistory& local) {
    // Prefer the original to the copy of a rollback, in which a build may have another reference.
    const auto own = local.entries();
    const auto original = std::ranges::find_if(own, [&](const auto& other) {
      const bool is_same = entry.restores.empty() ? other.id == entry.id : other.sources == entry.sources;
      return is_same && other.restores.empty() && other.has_succeeded() && !other.is_partial;
    });
    auto snapshot = local.sources(original != own.end() ? *original : entry);
    if (!snapshot) return snapshot.failure();
    restoration_.builds.has_contexts = false;
    restoration_.builds.was_in_service = original != own.end();
    snapshot_ = std::move(*snapshot);
    restored_.entry = snapshot_.sources.entry;
    restored_.files = deploy::open_sources(snapshot_.sources);
    options_.choices.params = snapshot_.sources.choices.params;
    restoration_.entry.restores = entry.id;
    restoration_.entry.sources = entry.sources;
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
      steps.push_back(fmt::format("herdc history --diff {} | patch -p0    # changes {}", entry.restores,
                                  printable(join(paths, ", "))));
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
  Project restored_{project_.root, project_.entry, nullptr};
  deploy::Snapshot snapshot_;  ///< of `restored_`, unless that is a commit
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
