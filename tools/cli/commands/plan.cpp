#include <fmt/format.h>

#include <algorithm>
#include <ostream>
#include <ranges>
#include <set>
#include <utility>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/memory_file_system.h"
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
using tools::Traced;

/// Opens the baseline given by `--from`: a source directory or a git revision. Without that option, the
/// baseline of a project without commits is empty.
std::optional<Project> open_baseline(const Project& project, const Options& options, Notes& notes,
                                     Environment& environment) {
  Project baseline{options.from, project.entry, nullptr};
  if (!options.from.empty()) {
    if (auto files = platform::open_working_tree(options.from, environment)) {
      if (options.from.find('/') == std::string::npos &&
          !platform::commit_id(project.root, options.from, environment).empty()) {
        report_fatal(fmt::format("`{0}` is both a directory and a git revision; use `./{0}` for the "
                                 "directory or `refs/heads/{0}` for the branch",
                                 options.from),
                     environment);
        return std::nullopt;
      }
      baseline.files = std::move(*files);
      return baseline;
    }
  }
  baseline.root = project.root;
  if (!options.has_from && platform::has_no_history(project.root, environment)) {
    notes.push_back(
        "the project has no git commit; `herdc deploy --dry-run` compares with the hosts instead");
    baseline.files = std::make_unique<MemoryFileSystem>();
    return baseline;
  }
  auto committed = tools::open_committed(project, options.from, notes, environment);
  if (!committed) {
    report_fatal(committed.failure().message, environment);
    return std::nullopt;
  }
  return std::move(*committed);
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

/// One revision of the project, compiled for each selected environment.
struct PlanSide {
  std::vector<std::string> environments;
  std::vector<Traced> traces = {};

  /// Takes the compilations out of `traces`, and merges their diagnostics.
  ProjectCheck merge() {
    ProjectCheck check;
    check.environments = environments;
    for (auto& traced : traces) check.runs.push_back(std::move(traced.run));
    tools::merge_findings(check);
    return check;
  }
};

tools::CompileSettings in_environment(tools::CompileSettings settings, const std::string& name) {
  settings.choices.environment = name;
  return settings;
}

PlanSide trace_environments(const Project& project, const tools::CompileSettings& settings) {
  auto first = trace(project, settings);
  PlanSide side{.environments = selected_environments(*first.run, settings)};
  if (!needs_environment(*first.run)) {
    tools::check_other_environments(project, settings, *first.run);
    side.traces.push_back(std::move(first));
    return side;
  }
  std::vector<const CompiledProject*> runs;
  for (const auto& name : side.environments) {
    const bool is_first = first.run != nullptr && name == model::default_environment;
    side.traces.push_back(is_first ? std::exchange(first, {})
                                   : trace(project, in_environment(settings, name)));
    runs.push_back(side.traces.back().run.get());
  }
  for (const auto& traced : side.traces) tools::check_conflicts(project, *traced.run, runs);
  return side;
}

/// Notes the environments of the baseline that were not compared, because the project no longer has them.
void note_removed_environments(const PlanSide& before, const CompiledProject& now, Notes& notes) {
  auto remaining = tools::environments_of(now.compilation.program);
  for (const auto& traced : before.traces) {  // a renamed environment was compared under its old name
    for (const auto& cluster : traced.run->compilation.clusters) {
      remaining.push_back(cluster.model.environment_label());
    }
  }
  for (const auto& traced : before.traces) {
    for (const auto& name : tools::environments_of(traced.run->compilation.program)) {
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
  PlanCommand(const Project& project, const Project& baseline, Notes& notes, const Options& options,
              Environment& environment)
      : project_(project), baseline_(baseline), notes_(notes), options_(options), environment_(environment) {}

  /// Prints the plan and its diagnostics. Returns the exit status.
  int run() {
    if (has_errors(*now_)) return show_errors();
    compile_baselines();
    for (const auto& note : distinct_notes()) environment_.err << fmt::format("note: {}\n", printable(note));
    if (has_errors(*before_)) {
      auto check = before_->merge();
      take_findings(check, options_, environment_);
      return report_fatal("cannot compare: the sources of --from " + options_.from + " do not compile",
                          environment_);
    }
    auto plan = compare_environments();
    return plan ? show_plan(*plan) : report_fatal(plan.failure().message, environment_);
  }

 private:
  static bool has_errors(const PlanSide& side) {
    return std::ranges::any_of(side.traces,
                               [](const Traced& traced) { return traced.run->sink.has_errors(); });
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
    auto check = now_->merge();
    diff::Preview plan;
    plan.trust = compare_trust(nullptr, nullptr);
    plan.notes = distinct_notes();
    add_findings(check, "", plan);
    environment_.out << show(plan, options_);
    return take_findings(check, options_, environment_);
  }

  void compile_baselines() {
    for (std::size_t i = 0; i < now_->traces.size(); ++i) {
      const auto& run = *now_->traces[i].run;
      const auto settings = in_environment(settings_, now_->environments[i]);
      before_->traces.push_back(compile_baseline(baseline_, options_.from, settings, run, notes_));
      note_ignored(project_, baseline_, run, notes_, environment_);
      const auto& before = *before_->traces.back().run;
      if (!before.sink.has_errors() &&
          tools::note_outdated_output(baseline_, options_.from, settings, before, "generated", notes_)) {
        outdated_environments_.insert(now_->environments[i]);
      }
    }
    if (options_.choices.environment.empty()) {
      note_removed_environments(*before_, *now_->traces.front().run, notes_);
    }
  }

  /// Returns the plan without its findings, which it reports to the sinks. Fails if a context is unreadable.
  Result<diff::Preview> compare_environments() {
    auto accounted = options_.changeable_volumes;
    accounted.insert(accounted.end(), options_.moved_volumes.begin(), options_.moved_volumes.end());
    accounted.insert(accounted.end(), options_.restored_volumes.begin(), options_.restored_volumes.end());
    diff::Preview plan;
    std::vector<std::vector<diff::TrustChange>> trust;
    for (std::size_t i = 0; i < now_->traces.size(); ++i) {
      const auto &before = before_->traces[i], &now = now_->traces[i];
      for (const auto& status :
           {hash_contexts(baseline_, *before.run, true), hash_contexts(project_, *now.run, false)}) {
        if (!status) return status.failure();
      }
      for (auto& cluster : compare(before, now, accounted)) {
        cluster.environment = now_->environments[i];
        cluster.is_baseline_outdated = outdated_environments_.contains(cluster.environment);
        plan.clusters.push_back(std::move(cluster));
      }
      trust.push_back(compare_trust(&before.run->compilation, &now.run->compilation));
    }
    plan.trust = merge_trust(trust, now_->environments);
    plan.notes = distinct_notes();
    return plan;
  }

  int show_plan(diff::Preview& plan) {
    const auto now = std::make_shared<ProjectCheck>(now_->merge());
    const auto before = std::make_shared<ProjectCheck>(before_->merge());
    if (const auto settings = tools::read_settings(*project_.files);
        settings && settings->builds_after_merge) {
      const tools::Selection after_merge{{}, {}, {}, true};
      std::erase_if(now->found, [&](const auto& found) {
        return !tools::is_selected(found.diagnostic.code, after_merge);
      });
    }
    tools::mark_known_warnings(*now, *before);
    const auto known = options_.verbose ? 0 : drop_known_warnings(*now);
    add_findings(*now, "", plan);
    add_findings(*before, diff::old_revision_suffix, plan);
    environment_.out << show(plan, options_);
    show_plan_diagnostics(*now, options_, environment_);
    show_plan_diagnostics(*before, options_, environment_);
    environment_.err << tools::describe_known_warnings(known);
    environment_.retained.insert(environment_.retained.end(), {now_, before_, now, before});

    int code = options_.exit_code && changes_something(plan) ? exit_findings : exit_success;
    for (const auto& run : now->runs) code = std::max(code, exit_code_of(*run));
    return code;
  }

  const Project& project_;
  const Project& baseline_;
  Notes& notes_;
  const Options& options_;
  Environment& environment_;
  const tools::CompileSettings settings_ = settings_of(options_, environment_);
  const std::shared_ptr<PlanSide> now_ = std::make_shared<PlanSide>(trace_environments(project_, settings_));
  const std::shared_ptr<PlanSide> before_ = std::make_shared<PlanSide>(PlanSide{now_->environments});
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
  Notes notes;
  const auto baseline = open_baseline(*project, options, notes, environment);
  return baseline ? PlanCommand(*project, *baseline, notes, options, environment).run() : exit_fatal;
}

}  // namespace herdc::cli
