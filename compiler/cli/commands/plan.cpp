#include <fmt/format.h>

#include <algorithm>
#include <ostream>
#include <set>
#include <utility>

#include "compiler/backend/image/source_context.h"
#include "compiler/cli/commands.h"
#include "compiler/cli/fix.h"
#include "compiler/cli/project.h"
#include "compiler/deploy/plan/groups.h"
#include "compiler/frontend/load/paths.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/catalog_plan.h"
#include "compiler/support/platform/git.h"
#include "compiler/support/platform/repository.h"

namespace herdc::cli {
namespace {

/// Returns the name under which `plan` attributes changes to a top-level item, or "" for declarations and
/// unnamed items.
std::string item_name(const ast::Item& item) {
  if (const auto* binding = std::get_if<ast::Binding>(&item.node)) return binding->name.text;
  if (const auto* param = std::get_if<ast::Param>(&item.node)) return param->name.text;
  if (const auto* component = std::get_if<ast::Component>(&item.node))
    return "component " + component->name.text;
  const auto* block = std::get_if<ast::Block>(&item.node);
  if (block == nullptr || block->kind.text != "environment" || !block->label) return "";
  const auto* name = std::get_if<ast::Name>(&block->label->value);
  return name == nullptr ? "" : "environment " + name->text;
}

std::map<std::string, Span> names_of(const sema::Program& program) {
  std::map<std::string, Span> names;
  for (const auto& file : program.files)
    for (const auto& item : file.items)
      if (auto name = item_name(item); !name.empty()) names.emplace(std::move(name), item.span);
  return names;
}

/// Records the span of each `remove`, `change`, `from` and `use` in `side`.
void add_layers(const std::vector<ast::Item>& items, plan::Revision& side) {
  for (const auto& item : items) {
    if (const auto* use = std::get_if<ast::Use>(&item.node);
        use != nullptr && use->path.constant() != nullptr)
      if (const auto path =
              sema::resolve_relative_path(side.sources[item.span.file].path, *use->path.constant()))
        side.uses[*path] = item.span;
    if (const auto* remove = std::get_if<ast::Remove>(&item.node))
      side.removals.push_back(remove->target.span);
    if (const auto* block = std::get_if<ast::Block>(&item.node)) {
      if (block->label && block->from)
        side.froms[block->label->span] = {block->label->span, block->from->span};
      add_layers(block->body.items, side);
    }
    if (const auto* part = std::get_if<ast::Component>(&item.node)) {
      if (part->from) side.froms[part->body.span] = {part->name.span, part->from->span};
      add_layers(part->body.items, side);
    }
    if (const auto* change = std::get_if<ast::Change>(&item.node)) {
      const auto target = change->every ? change->every->span : change->target->span;
      side.changes.push_back({cover(item.span, target), change->body.span});
      add_layers(change->body.items, side);
    }
  }
}

/// A compilation with provenance.
struct Traced {
  ProvenanceGraph origins;
  std::unique_ptr<CompiledProject> run;
};
Traced trace(const Project& project, const Options& options, Environment& environment) {
  Traced traced;
  traced.run = compile_project(project, options, environment, &traced.origins);
  return traced;
}

/// Notes that tell the user about surprises in what was compared.
using Notes = std::vector<std::string>;

/// Opens the baseline given by `--from`: a source directory or a git revision.
std::optional<Project> open_baseline(const Project& project, const Options& options, Notes& notes,
                                     Environment& environment) {
  Project baseline{options.from, project.entry, nullptr};
  if (!options.from.empty())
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
  baseline.root = project.root;
  auto files = platform::open_revision(project.root, options.from, notes, environment);
  if (!files) {
    report_fatal(files.failure().message, environment);
    return std::nullopt;
  }
  baseline.files = std::move(*files);
  if (baseline.files->status(baseline.entry).kind != FileKind::missing) return baseline;
  if (auto renamed = platform::open_renamed(project.root, project.entry, options.from, notes, environment)) {
    notes.push_back(fmt::format("{} was named {} in {}", project.entry, renamed->path, options.from));
    baseline.entry = renamed->path.substr(renamed->path.rfind('/') + 1);
    baseline.files = std::move(renamed->files);
  }
  return baseline;
}

class Comparison {
 public:
  Comparison(const Traced& before, const Traced& after, const std::vector<std::string>& changeable_volumes)
      : scope_{.changeable_volumes = {changeable_volumes.begin(), changeable_volumes.end()}},
        before_(before),
        after_(after),
        old_names_(names_of(before.run->compilation.program)),
        names_(names_of(after.run->compilation.program)) {}

  std::vector<plan::ClusterPlan> cluster_plans() {
    Clusters clusters;
    for (const auto& cluster : before_.run->compilation.clusters) clusters[name_of(cluster)].first = &cluster;
    for (const auto& cluster : after_.run->compilation.clusters) clusters[name_of(cluster)].second = &cluster;
    std::vector<plan::ClusterPlan> cluster_plans;
    for (const auto& [name, pair] : clusters) cluster_plans.push_back(plan_cluster(pair.first, pair.second));
    check_successors(clusters);
    return cluster_plans;
  }

 private:
  using Clusters = std::map<std::string, std::pair<const pipeline::Cluster*, const pipeline::Cluster*>>;

  /// Pairs clusters by name instead of by directory, whose name also contains the environment.
  static const std::string& name_of(const pipeline::Cluster& cluster) {
    return cluster.model[cluster.model.cluster].name;
  }

  plan::Revision side(const pipeline::Cluster* cluster, const Traced& traced,
                      const std::map<std::string, Span>& names) const {
    const auto& [model, graph, third_party, images, tree] = cluster != nullptr ? *cluster : empty_;
    plan::Revision side{model, graph, images, tree, traced.run->compilation.sources, traced.origins, names};
    for (const auto& file : traced.run->compilation.program.files) add_layers(file.items, side);
    side.removed = traced.run->compilation.lowered.removed;
    return side;
  }

  plan::ClusterPlan plan_cluster(const pipeline::Cluster* before, const pipeline::Cluster* after) {
    const auto old = side(before, before_, old_names_), now = side(after, after_, names_);
    if (old.tree.name != now.tree.name) plan::check_successor(old, now, after_.run->sink);
    return plan::plan_cluster(old, now, scope_, after_.run->sink, before_.run->sink);
  }

  /// Detects renamed clusters, which their machines would treat as different ones.
  void check_successors(const Clusters& clusters) {
    for (const auto& [old_name, gone] : clusters)
      for (const auto& [name, comes] : clusters)
        if (!gone.second && !comes.first)
          plan::check_successor(side(gone.first, before_, old_names_), side(comes.second, after_, names_),
                                after_.run->sink);
  }

  const backend::PlanScope scope_;
  const Traced& before_;
  const Traced& after_;
  const std::map<std::string, Span> old_names_, names_;
  model::Model empty_model_;
  const pipeline::Cluster empty_{empty_model_};  ///< the missing side of an added or removed cluster
};

bool declares_param(const sema::Program& program, const std::string& name) {
  return std::any_of(program.files.begin(), program.files.end(), [&](const ast::File& file) {
    return std::any_of(file.items.begin(), file.items.end(), [&](const ast::Item& item) {
      const auto* param = std::get_if<ast::Param>(&item.node);
      return param != nullptr && param->name.text == name;
    });
  });
}

bool reports(const CompiledProject& run, const diagnostics::Code& code) {
  const auto list = run.sink.sorted();
  return std::any_of(list.begin(), list.end(),
                     [&](const auto& diagnostic) { return diagnostic.code.number == code.number; });
}

std::string undeclared_note(const std::string& from, std::string_view kind, const std::string& name) {
  return fmt::format("{} does not declare {} `{}`, so it is compiled without it", from, kind, name);
}

/// Drops the `--param` values that the baseline does not declare, with a note for each.
void drop_undeclared_params(const CompiledProject& failed, Options& options, Notes& notes) {
  std::erase_if(options.choices.params, [&](const auto& param) {
    const bool known = declares_param(failed.compilation.program, param.first);
    if (!known) notes.push_back(undeclared_note(options.from, "param", param.first));
    return !known;
  });
}

bool share_a_host(const CompiledProject& before, const CompiledProject& after) {
  std::set<std::pair<std::string, std::string>> machines;
  for (const auto& cluster : before.compilation.clusters)
    for (const auto& host : cluster.model.hosts) machines.emplace(host.name, host.address);
  const auto& all = after.compilation.clusters;
  return std::any_of(all.begin(), all.end(), [&](const pipeline::Cluster& cluster) {
    return std::any_of(cluster.model.hosts.begin(), cluster.model.hosts.end(), [&](const auto& host) {
      return machines.contains({host.name, host.address});
    });
  });
}

/// Detects a renamed environment: compiles each removed environment of the baseline, and returns the first
/// that shares a machine with `now`.
std::optional<Traced> trace_renamed(const Project& baseline, Options options, const CompiledProject& failed,
                                    const CompiledProject& now, Notes& notes, Environment& environment) {
  constexpr std::string_view kind = "environment ";
  const auto chosen = options.choices.environment;
  const auto there = names_of(now.compilation.program);
  for (const auto& [name, place] : names_of(failed.compilation.program)) {
    if (!name.starts_with(kind) || there.contains(name)) continue;
    options.choices.environment = name.substr(kind.size());
    auto traced = trace(baseline, options, environment);
    if (traced.run->sink.has_errors() || !share_a_host(*traced.run, now)) continue;
    notes.push_back(fmt::format("environment `{}` is compared with `{}` in {}, which has the same hosts",
                                chosen, options.choices.environment, options.from));
    return traced;
  }
  return std::nullopt;
}

/// Returns an empty baseline, and adds a note that says why.
Traced empty_baseline(std::string_view why, Notes& notes) {
  notes.push_back(fmt::format("{}, so everything is new", why));
  return {{}, std::make_unique<CompiledProject>()};
}

bool has_machines(const CompiledProject& run) {
  const auto& all = run.compilation.clusters;
  return std::any_of(all.begin(), all.end(),
                     [](const pipeline::Cluster& cluster) { return cluster.model.hosts.size() > 0; });
}

/// Returns true if the baseline describes entirely different machines.
bool has_other_machines(const CompiledProject& before, const CompiledProject& now) {
  return !before.sink.has_errors() && has_machines(before) && !share_a_host(before, now);
}

/// Compiles the baseline. Falls back to an empty one if it lacks the entry file or has only unrelated
/// environments.
Traced compile_baseline(Project& baseline, const Options& options, const CompiledProject& now, Notes& notes,
                        Environment& environment) {
  if (baseline.files->status(baseline.entry).kind == FileKind::missing)
    return empty_baseline(baseline.entry + " does not exist in " + options.from, notes);
  auto traced = trace(baseline, options, environment);
  if (reports(*traced.run, catalog::renamed.code))
    notes.push_back(
        fmt::format("{} uses old spellings (HERD3041) and is compiled with the current ones", options.from));
  while (upgrade_old_spellings(baseline, *traced.run)) traced = trace(baseline, options, environment);
  if (!traced.run->sink.has_errors()) return traced;
  auto again = options;
  drop_undeclared_params(*traced.run, again, notes);
  const bool is_new_environment = reports(*traced.run, catalog::unknown_environment.code);
  if (is_new_environment) {
    if (auto renamed = trace_renamed(baseline, again, *traced.run, now, notes, environment))
      return std::move(*renamed);
    again.choices.environment = "";
  }
  if (again.choices == options.choices) return traced;
  traced = trace(baseline, again, environment);
  if (again.choices.environment.empty() && reports(*traced.run, catalog::environment_needed.code))
    return empty_baseline(options.from + " declares only other environments", notes);
  if (is_new_environment && has_other_machines(*traced.run, now))
    return empty_baseline(
        fmt::format("{} shares no host with environment `{}`", options.from, options.choices.environment),
        notes);
  if (is_new_environment)
    notes.push_back(undeclared_note(options.from, "environment", options.choices.environment));
  return traced;
}

/// Notes new input files that git ignores, because other checkouts would build different images.
void note_ignored(const Project& project, const Project& baseline, const CompiledProject& now, Notes& notes,
                  Environment& environment) {
  std::set<std::string> added;
  const auto add_if_new = [&](const std::string& path) {
    if (!path.starts_with(standard_prefix) && baseline.files->status(path).kind == FileKind::missing)
      added.insert(path);
  };
  for (const auto& cluster : now.compilation.clusters) {
    for (const auto& file : cluster.model.files) add_if_new(file.path);
    for (const auto& [id, context] : cluster.model.source_contexts)
      for (const auto& entry : context->entries) add_if_new(join_path(context->directory, entry.path));
  }
  const auto ignored = platform::ignored_files(project.root, added, environment);
  if (!ignored.empty())
    notes.push_back(fmt::format("git ignores {}, so other checkouts will build differently",
                                backend::abbreviated_list(ignored)));
}

/// Computes the digests of the contexts in the checkout. In the baseline, a recorded digest takes precedence,
/// because it describes what is deployed.
Status hash_contexts(const Project& project, CompiledProject& run, bool is_baseline) {
  for (auto& cluster : run.compilation.clusters) {
    auto& contexts = cluster.images.contexts;
    const auto is_recorded = [](const auto& entry) { return !entry.second.builds.empty(); };
    if (!is_baseline || !std::ranges::all_of(contexts, is_recorded)) {
      const auto status = image::hash_checkout(cluster.model, cluster.graph, *project.files, cluster.images);
      if (!status && !is_baseline) return status;  // An unknown digest in the baseline is not a change.
    }
    for (auto& [id, context] : contexts)
      if (const auto* build = context.any_build(); is_baseline && build != nullptr)
        context.checkout_digest = build->context;
  }
  return success();
}

bool changes_something(const std::vector<plan::ClusterPlan>& cluster_plans) {
  return std::any_of(cluster_plans.begin(), cluster_plans.end(), [](const plan::ClusterPlan& chapter) {
    return !chapter.moves.empty() ||
           std::any_of(chapter.steps.begin(), chapter.steps.end(), [](const plan::Step& step) {
             return step.action != plan::Action::keep || !step.changes.empty();
           });
  });
}

std::string show(const plan::Report& report, const std::string& format) {
  if (format == "json") return plan::json(report);
  return format == "markdown" ? plan::markdown(report) : plan::text(report);
}

/// Returns the diagnostics of the comparison, which have the highest codes, without those of the compilation.
std::vector<diagnostics::Diagnostic> plan_diagnostics(const CompiledProject& run) {
  auto list = run.sink.sorted();
  std::erase_if(list,
                [](const auto& found) { return found.code.number < catalog::member_id_changed.code.number; });
  return list;
}

std::vector<diagnostics::Diagnostic> errors_of(const CompiledProject& run) {
  auto list = run.sink.sorted();
  std::erase_if(list, [](const auto& found) { return !is_error(found.code.severity); });
  return list;
}

std::vector<plan::Finding> to_findings(const std::vector<diagnostics::Diagnostic>& list,
                                       const CompiledProject& run) {
  std::vector<plan::Finding> findings;
  for (const auto& found : list)
    findings.push_back({code_text(found.code), is_error(found.code.severity) ? "error" : "warning",
                        run.compilation.sources.place(found.span), found.message, found.hints});
  return findings;
}

/// Returns the findings for the new sources, followed by those for the baseline.
std::vector<plan::Finding> all_findings(const CompiledProject& before, const CompiledProject& now) {
  auto findings = to_findings(plan_diagnostics(now), now);
  for (auto& gone : to_findings(plan_diagnostics(before), before)) {
    gone.place += plan::old_revision_suffix;
    findings.push_back(std::move(gone));
  }
  return findings;
}

void show_plan_diagnostics(const CompiledProject& run, const Options& options, Environment& environment) {
  diagnostics::Quota quota(options.limits.errors);
  for (const auto& one : plan_diagnostics(run))  // these cannot be suppressed
    if (quota.admit(one))
      environment.err << diagnostics::render_text(one, run.compilation.sources,
                                                  text_style(options, environment, run.root))
                      << fmt::format("run `herdc explain {}` for details\n\n", code_text(one.code));
  environment.err << quota.summary();
}

}  // namespace

int run_plan(const Options& options, Environment& environment) {
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  if (project->files->status(project->entry).kind == FileKind::missing &&
      !platform::commit_id(project->root, options.file, environment).empty())
    return report_fatal(
        fmt::format("`{0}` is a git revision, not a file; did you mean `herdc plan --from {0}`?",
                    options.file),
        environment);
  Notes notes;
  auto baseline = open_baseline(*project, options, notes, environment);
  if (!baseline) return exit_fatal;
  auto now = trace(*project, options, environment);
  if (now.run->sink.has_errors()) {
    if (options.format != "text")
      environment.out << show({{}, notes, to_findings(errors_of(*now.run), *now.run)}, options.format);
    return show_diagnostics(*now.run, options, environment);
  }
  auto before = compile_baseline(*baseline, options, *now.run, notes, environment);
  note_ignored(*project, *baseline, *now.run, notes, environment);
  for (const auto& note : notes) environment.err << fmt::format("note: {}\n", printable(note));
  if (before.run->sink.has_errors()) {
    show_diagnostics(*before.run, options, environment);
    return report_fatal("cannot compare: the sources of --from " + options.from + " do not compile",
                        environment);
  }
  for (const auto& status :
       {hash_contexts(*baseline, *before.run, true), hash_contexts(*project, *now.run, false)})
    if (!status) return report_fatal(status.failure().message, environment);
  const auto cluster_plans = Comparison(before, now, options.changeable_volumes).cluster_plans();
  environment.out << show({cluster_plans, notes, all_findings(*before.run, *now.run)}, options.format);
  for (const auto* run : {now.run.get(), before.run.get()}) show_plan_diagnostics(*run, options, environment);
  const int code = exit_code_of(*now.run);
  for (auto* side : {&before, &now})
    environment.retained.push_back(std::make_shared<Traced>(std::move(*side)));
  return code == exit_success && options.exit_code && changes_something(cluster_plans) ? exit_findings : code;
}

}  // namespace herdc::cli
