#include <fmt/format.h>

#include <algorithm>
#include <ostream>
#include <set>
#include <utility>

#include "compiler/cli/commands.h"
#include "compiler/cli/project.h"
#include "compiler/diff/groups.h"
#include "compiler/diff/trust.h"
#include "compiler/formats/artifact/advice.h"
#include "compiler/pipeline/presentation.h"
#include "compiler/support/base/memory_file_system.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/git.h"
#include "compiler/support/platform/repository.h"
#include "compiler/tools/project/comparison.h"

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
    return !chapter.moves.empty() ||
           std::any_of(chapter.resource_changes.begin(), chapter.resource_changes.end(),
                       [](const diff::ResourceChange& planned) {
                         return planned.action != diff::Action::keep || !planned.changes.empty();
                       });
  });
}

std::string show(const diff::Preview& plan, const std::string& format) {
  if (format == "json") return diff::json(plan);
  return format == "markdown" ? diff::markdown(plan) : diff::text(plan);
}

/// Returns the diagnostics of the comparison, which have the highest codes, and the missing values of
/// secrets, without the other diagnostics of the compilation.
std::vector<diagnostics::Diagnostic> plan_diagnostics(const CompiledProject& run) {
  auto list = pipeline::present(run.sink, run.compilation);
  std::erase_if(list, [](const auto& found) {
    return found.code.number < catalog::member_id_changed.code.number &&
           found.code.number != catalog::missing_secret_values.code.number;
  });
  return list;
}

std::vector<diagnostics::Diagnostic> errors_of(const CompiledProject& run) {
  auto list = pipeline::present(run.sink, run.compilation);
  std::erase_if(list, [](const auto& found) { return !is_error(found.code.severity); });
  return list;
}

std::vector<diff::Finding> to_findings(const std::vector<diagnostics::Diagnostic>& list,
                                       const CompiledProject& run) {
  std::vector<diff::Finding> findings;
  for (const auto& found : list) {
    findings.push_back({code_text(found.code), is_error(found.code.severity) ? "error" : "warning",
                        run.compilation.sources.place(found.span), found.message, found.hints});
  }
  return findings;
}

/// Returns the findings for the new sources, followed by those for the baseline.
std::vector<diff::Finding> all_findings(const CompiledProject& before, const CompiledProject& now) {
  auto findings = to_findings(plan_diagnostics(now), now);
  for (auto& gone : to_findings(plan_diagnostics(before), before)) {
    gone.place += diff::old_revision_suffix;
    findings.push_back(std::move(gone));
  }
  return findings;
}

void show_plan_diagnostics(const CompiledProject& run, const Options& options, Environment& environment) {
  diagnostics::Quota quota(options.limits.errors);
  for (const auto& one : plan_diagnostics(run)) {
    if (quota.admit(one)) {
      environment.err << diagnostics::render_text(one, run.compilation.sources,
                                                  text_style(options, environment, run.root))
                      << artifact::advice("run `herdc explain {}` for details\n\n", code_text(one.code));
    }
  }
  environment.err << quota.summary();
}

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
  auto baseline = open_baseline(*project, options, notes, environment);
  if (!baseline) return exit_fatal;
  const auto settings = settings_of(options, environment);
  auto now = trace(*project, settings);
  const auto find_ignored = [&](const auto& paths) {
    return platform::ignored_files(project->root, paths, environment);
  };
  if (now.run->sink.has_errors()) {
    const auto trust = diff::compare_trust({*baseline->files}, {*project->files}, find_ignored);
    environment.out << show({{}, notes, to_findings(errors_of(*now.run), *now.run), trust}, options.format);
    return show_diagnostics(*now.run, options, environment);
  }
  auto before = compile_baseline(*baseline, options.from, settings, *now.run, notes);
  note_ignored(*project, *baseline, *now.run, notes, environment);
  for (const auto& note : notes) environment.err << fmt::format("note: {}\n", printable(note));
  if (before.run->sink.has_errors()) {
    show_diagnostics(*before.run, options, environment);
    return report_fatal("cannot compare: the sources of --from " + options.from + " do not compile",
                        environment);
  }
  before.run->sink.take_since(0);  // the warnings about the baseline are no longer of interest
  for (const auto& status :
       {hash_contexts(*baseline, *before.run, true), hash_contexts(*project, *now.run, false)}) {
    if (!status) return report_fatal(status.failure().message, environment);
  }
  auto accounted = options.changeable_volumes;
  accounted.insert(accounted.end(), options.moved_volumes.begin(), options.moved_volumes.end());
  accounted.insert(accounted.end(), options.restored_volumes.begin(), options.restored_volumes.end());
  const auto clusters = compare(before, now, accounted);
  const auto trust = diff::compare_trust({*baseline->files, &before.run->compilation},
                                         {*project->files, &now.run->compilation}, find_ignored);
  const diff::Preview plan{clusters, notes, all_findings(*before.run, *now.run), trust};
  environment.out << show(plan, options.format);
  for (const auto* run : {now.run.get(), before.run.get()}) show_plan_diagnostics(*run, options, environment);
  const int code = exit_code_of(*now.run);
  for (auto* side : {&before, &now}) {
    environment.retained.push_back(std::make_shared<Traced>(std::move(*side)));
  }
  return code == exit_success && options.exit_code && changes_something(plan) ? exit_findings : code;
}

}  // namespace herdc::cli
