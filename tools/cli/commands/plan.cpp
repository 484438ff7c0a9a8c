#include <fmt/format.h>

#include <algorithm>
#include <ostream>
#include <ranges>
#include <set>
#include <utility>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/memory_file_system.h"
#include "compiler/support/base/parallel.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/git.h"
#include "compiler/support/platform/repository.h"
#include "tools/cli/commands.h"
#include "tools/cli/project.h"
#include "tools/plan/groups.h"
#include "tools/plan/trust.h"
#include "tools/project/comparison.h"
#include "tools/project/known_warnings.h"
#include "tools/report/report.h"

namespace herdc::cli {
namespace {

using tools::Notes;

/// Opens the baseline given by `--from`: a source directory or a git revision. Without that option, the
/// baseline of a project without commits is empty.
Result<Project> open_baseline(const Project& project, const Options& options, Notes& notes,
                              Environment& environment) {
  if (!options.from.empty()) {
    if (auto files = platform::open_working_tree(options.from, environment)) {
      if (options.from.find('/') == std::string::npos &&
          !platform::commit_id(project.root, options.from, environment).empty()) {
        return Failure{
            fmt::format("`{0}` is both a directory and a git revision; use `./{0}` for the "
                        "directory or `refs/heads/{0}` for the branch",
                        options.from)};
      }
      return Project{options.from, project.entry, std::move(*files)};
    }
  }
  auto committed = tools::open_committed(project, options.from, notes, environment);
  if (committed || options.has_from || !platform::has_no_history(project.root, environment)) return committed;
  notes.push_back("the project has no git commit; `herdc deploy --dry-run` compares with the hosts instead");
  return Project{project.root, project.entry, std::make_unique<MemoryFileSystem>()};
}

/// Notes new input files that git ignores, because other checkouts would build different images.
void note_ignored(const Project& project, const Project& baseline, const CompiledProject& now, Notes& notes,
                  Environment& environment) {
  std::set<std::string> added;
  const auto add_if_new = [&](const std::string& path) {
    if (!path.starts_with(standard_prefix) && baseline.files->status(path).kind == FileKind::missing) {
      added.insert(path);
    }
  };
  for (const auto& cluster : now.compilation.clusters) {
    for (const auto& file : cluster.model.files) add_if_new(file.path);
    for (const auto& [id, context] : cluster.model.source_contexts) {
      for (const auto& entry : context->entries) add_if_new(join_path(context->directory, entry.path));
    }
  }
  const auto ignored = platform::ignored_files(project.root, added, environment);
  if (!ignored.empty()) {
    notes.push_back(fmt::format("git ignores {}, so other checkouts will build differently",
                                backend::abbreviated_list(ignored)));
  }
}

bool changes_something(const diff::Preview& plan) {
  if (!plan.trust.empty()) return true;
  return std::any_of(plan.clusters.begin(), plan.clusters.end(), [](const diff::ClusterPreview& chapter) {
    return !chapter.moves.empty() || chapter.is_baseline_outdated ||
           std::any_of(chapter.resource_changes.begin(), chapter.resource_changes.end(),
                       [](const diff::ResourceChange& planned) {
                         return planned.action != diff::Action::keep || !planned.changes.empty();
                       });
  });
}

std::string show(const diff::Preview& plan, const Options& options) {
  if (options.format == "json") return diff::json(plan);
  if (options.format == "markdown") return diff::markdown(plan);
  return diff::text(plan, options.verbose ? diff::Detail::full : diff::Detail::brief);
}

/// Drops the known warnings, and returns their number.
std::size_t drop_known_warnings(ProjectCheck& now) {
  const auto known = std::exchange(now.known, {});
  for (const auto index : known | std::views::reverse) {
    now.found.erase(now.found.begin() + static_cast<std::ptrdiff_t>(index));
  }
  return known.size();
}

/// Appends the diagnostics of `check` to the plan, with `suffix` after each location.
void add_findings(const ProjectCheck& check, std::string_view suffix, diff::Preview& plan) {
  for (const auto& [found, run] : check.found) {
    plan.findings.push_back({code_text(found.code), std::string(tools::level_of(found.code)),
                             run->compilation.sources.place(found.span) + std::string(suffix), found.message,
                             found.hints});
  }
}

void show_plan_diagnostics(const ProjectCheck& check, const Options& options, Environment& environment) {
  diagnostics::Quota quota(options.limits.errors);
  for (const auto& [found, run] : check.found) {
    if (quota.admit(found)) {
      environment.err << diagnostics::render_text(found, run->compilation.sources,
                                                  text_style(options, environment, run->root))
                      << artifact::advice("run `herdc explain {}` for details\n\n", code_text(found.code));
    }
  }
  environment.err << quota.summary();
}

/// Notes the environments of the baseline that were not compared, because the project no longer has them.
void note_removed_environments(const ProjectCheck& before, const CompiledProject& now, Notes& notes) {
  auto remaining = tools::environments_of(now.compilation.program);
  for (const auto& run : before.runs) {  // a renamed environment was compared under its old name
    for (const auto& cluster : run->compilation.clusters) {
      remaining.push_back(cluster.model.environment_label());
    }
  }
  for (const auto& run : before.runs) {
    for (const auto& name : tools::environments_of(run->compilation.program)) {
      if (std::ranges::count(remaining, name) > 0) continue;
      notes.push_back(
          fmt::format("environment `{}` was removed; its hosts keep running what they have", name));
    }
  }
}

/// Returns each change of trust once. One that only some environments have names them in its subject.
std::vector<diff::TrustChange> merge_trust(const std::vector<std::vector<diff::TrustChange>>& by_environment,
                                           const std::vector<std::string>& environments) {
  std::vector<diff::TrustChange> merged;
  for (const auto& changes : by_environment) {
    for (const auto& change : changes) diff::add_once(merged, change);
  }
  for (auto& change : merged) {
    std::vector<std::string> names;
    for (std::size_t i = 0; i < environments.size(); ++i) {
      if (std::ranges::count(by_environment[i], change) > 0) names.push_back(environments[i]);
    }
    if (names.size() < environments.size()) change.subject += " in " + enumerate(names);
  }
  return merged;
}

/// The comparison of a project with its baseline, in all selected environments.
class PlanCommand {
 public:
  PlanCommand(const Project& project, const Options& options, Environment& environment)
      : project_(project), options_(options), environment_(environment) {
    settings_.records_provenance = true;
  }

  /// Prints the plan and its diagnostics. Returns the exit status.
  int run() {
    if (const auto compiled = compile_both(); !compiled) {
      return report_fatal(compiled.failure().message, environment_);
    }
    if (has_errors(*now_)) return show_errors();
    choose_baselines();
    for (const auto& note : distinct_notes()) environment_.err << fmt::format("note: {}\n", printable(note));
    if (has_errors(*before_)) {
      tools::merge_findings(*before_);
      take_findings(*before_, options_, environment_);
      return report_fatal("cannot compare: the sources of --from " + options_.from + " do not compile",
                          environment_);
    }
    auto plan = compare_environments();
    return plan ? show_plan(*plan) : report_fatal(plan.failure().message, environment_);
  }

 private:
  static bool has_errors(const ProjectCheck& side) {
    return std::ranges::any_of(side.runs, [](const auto& run) { return run->sink.has_errors(); });
  }

  /// Fails if the baseline or a build context cannot be read.
  Status compile_both() {
    auto project = success(), baseline = success();
    run_concurrently([&] { project = prepare_project(); }, [&] { baseline = prepare_baseline(); });
    if (!baseline) return baseline;
    return project;
  }

  Status prepare_project() {
    *now_ = tools::compile_environments(project_, settings_, tools::compile_project(project_, settings_));
    if (has_errors(*now_)) return success();
    for (const auto& run : now_->runs) {
      if (const auto hashed = hash_contexts(project_, *run, false); !hashed) return hashed;
    }
    return success();
  }

  Status prepare_baseline() {
    auto opened = open_baseline(project_, options_, notes_, environment_);
    if (!opened) return opened.failure();
    baseline_ = std::move(*opened);
    precompiled_ = tools::precompile_baseline(baseline_, settings_);
    return success();
  }

  /// Each environment adds the same notes about the baseline.
  Notes distinct_notes() const {
    Notes distinct;
    for (const auto& note : notes_) diff::add_once(distinct, note);
    return distinct;
  }

  std::vector<diff::TrustChange> compare_trust(const pipeline::Compilation* before,
                                               const pipeline::Compilation* now) const {
    return diff::compare_trust({*baseline_.files, before}, {*project_.files, now}, [&](const auto& paths) {
      return platform::ignored_files(project_.root, paths, environment_);
    });
  }

  /// Shows what is known although the project does not compile.
  int show_errors() {
    tools::merge_findings(*now_);
    diff::Preview plan;
    plan.trust = compare_trust(nullptr, nullptr);
    plan.notes = distinct_notes();
    add_findings(*now_, "", plan);
    environment_.out << show(plan, options_);
    return take_findings(*now_, options_, environment_);
  }

  /// Gives each environment of the project its baseline.
  void choose_baselines() {
    before_->environments = now_->environments;
    auto settings = settings_;
    for (std::size_t i = 0; i < now_->runs.size(); ++i) {
      const auto& run = *now_->runs[i];
      settings.choices.environment = now_->environments[i];
      before_->runs.push_back(compile_baseline(baseline_, options_.from, settings, run, notes_,
                                               std::move(precompiled_[now_->environments[i]])));
      note_ignored(project_, baseline_, run, notes_, environment_);
      const auto& before = *before_->runs.back();
      if (!before.sink.has_errors() &&
          tools::note_outdated_output(baseline_, options_.from, settings, before, "generated", notes_)) {
        outdated_environments_.insert(now_->environments[i]);
      }
    }
    if (options_.choices.environment.empty()) {
      note_removed_environments(*before_, *now_->runs.front(), notes_);
    }
  }

  /// Returns the plan without its findings, which it reports to the sinks. Fails if a context is unreadable.
  Result<diff::Preview> compare_environments() {
    for (const auto& run : before_->runs) {
      if (const auto hashed = hash_contexts(baseline_, *run, true); !hashed) return hashed.failure();
    }
    diff::Preview plan;
    run_concurrently([&] { plan.clusters = compare_resources(); }, [&] { plan.trust = compare_all_trust(); });
    plan.notes = distinct_notes();
    return plan;
  }

  /// Runs beside `compare_all_trust`, so it must leave the file systems and `notes_` to that.
  std::vector<diff::ClusterPreview> compare_resources() {
    auto accounted = options_.changeable_volumes;
    accounted.insert(accounted.end(), options_.moved_volumes.begin(), options_.moved_volumes.end());
    accounted.insert(accounted.end(), options_.restored_volumes.begin(), options_.restored_volumes.end());
    std::vector<diff::ClusterPreview> clusters;
    for (std::size_t i = 0; i < now_->runs.size(); ++i) {
      for (auto& cluster : compare(*before_->runs[i], *now_->runs[i], accounted)) {
        cluster.environment = now_->environments[i];
        cluster.is_baseline_outdated = outdated_environments_.contains(cluster.environment);
        clusters.push_back(std::move(cluster));
      }
    }
    return clusters;
  }

  std::vector<diff::TrustChange> compare_all_trust() const {
    std::vector<std::vector<diff::TrustChange>> trust;
    for (std::size_t i = 0; i < now_->runs.size(); ++i) {
      trust.push_back(compare_trust(&before_->runs[i]->compilation, &now_->runs[i]->compilation));
    }
    return merge_trust(trust, now_->environments);
  }

  int show_plan(diff::Preview& plan) {
    tools::merge_findings(*now_);
    tools::merge_findings(*before_);
    if (const auto settings = tools::read_settings(*project_.files);
        settings && settings->builds_after_merge) {
      const tools::Selection after_merge{{}, {}, {}, true};
      std::erase_if(now_->found, [&](const auto& found) {
        return !tools::is_selected(found.diagnostic.code, after_merge);
      });
    }
    tools::mark_known_warnings(*now_, *before_);
    const auto known = options_.verbose ? 0 : drop_known_warnings(*now_);
    add_findings(*now_, "", plan);
    add_findings(*before_, diff::old_revision_suffix, plan);
    environment_.out << show(plan, options_);
    show_plan_diagnostics(*now_, options_, environment_);
    show_plan_diagnostics(*before_, options_, environment_);
    environment_.err << tools::describe_known_warnings(known);
    environment_.retained.insert(environment_.retained.end(), {now_, before_});

    int code = options_.exit_code && changes_something(plan) ? exit_findings : exit_success;
    for (const auto& run : now_->runs) code = std::max(code, exit_code_of(*run));
    return code;
  }

  const Project& project_;
  const Options& options_;
  Environment& environment_;
  tools::CompileSettings settings_ = settings_of(options_, environment_);
  Notes notes_;
  Project baseline_;
  tools::Precompiled precompiled_;
  const std::shared_ptr<ProjectCheck> now_ = std::make_shared<ProjectCheck>();
  const std::shared_ptr<ProjectCheck> before_ = std::make_shared<ProjectCheck>();
  std::set<std::string> outdated_environments_;  ///< see `ClusterPreview::is_baseline_outdated`
};

}  // namespace

int run_plan(const Options& options, Environment& environment) {
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  if (project->files->status(project->entry).kind == FileKind::missing &&
      !platform::commit_id(project->root, options.file, environment).empty()) {
    return report_fatal(
        artifact::advice("`{0}` is a git revision, not a file; did you mean `herdc plan --from {0}`?",
                         options.file),
        environment);
  }
  return PlanCommand(*project, options, environment).run();
}

}  // namespace herdc::cli
