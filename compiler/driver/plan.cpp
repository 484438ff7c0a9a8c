#include "compiler/plan/plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <ostream>
#include <set>
#include <utility>

#include "compiler/base/text.h"
#include "compiler/diagnostics/catalog_plan.h"
#include "compiler/driver/commands.h"
#include "compiler/driver/fix.h"
#include "compiler/driver/git_files.h"
#include "compiler/driver/project.h"
#include "compiler/load/file_trees.h"
#include "compiler/plan/groups.h"
#include "compiler/syntax/own_stack.h"

namespace herdc::driver {
namespace {

/// What a change may be in that is no declaration: "" when it is one, or has no name.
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

/// Each `remove`, `change`, `from` and `use`.
void add_layers(const std::vector<ast::Item>& items, plan::Side& side) {
  for (const auto& item : items) {
    if (const auto* use = std::get_if<ast::Use>(&item.node);
        use != nullptr && use->path.constant() != nullptr)
      if (const auto path = sema::beside(side.sources[item.span.file].path, *use->path.constant()))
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

/// A compilation whose places remember what they come from.
struct Traced {
  Origins origins;
  std::unique_ptr<Run> run;
};
Traced trace(const Project& project, const Options& options, Environment& environment) {
  Traced traced;
  traced.run = compile_project(project, options, environment, &traced.origins);
  return traced;
}

/// What was compared, where that is not what one would think.
using Notes = std::vector<std::string>;

/// The project of `--from`: a directory of sources, or the same one in a revision of git.
std::optional<Project> open_earlier(const Project& project, const Options& options, Notes& notes,
                                    Environment& environment) {
  Project earlier{options.from, project.entry, nullptr};
  if (!options.from.empty())
    if (auto files = environment.open(options.from)) {
      if (options.from.find('/') == std::string::npos &&
          is_revision(project.root, options.from, environment)) {
        could_not_run(
            fmt::format("`{0}` is a directory and a revision of git: write `./{0}` for the directory, "
                        "or `refs/heads/{0}`",
                        options.from),
            environment);
        return std::nullopt;
      }
      earlier.files = std::move(*files);
      return earlier;
    }
  earlier.root = project.root;
  auto files = open_revision(project.root, options.from, notes, environment);
  if (!files) {
    could_not_run(files.failure().message, environment);
    return std::nullopt;
  }
  earlier.files = std::move(*files);
  if (earlier.files->status(earlier.entry).kind != FileKind::missing) return earlier;
  if (auto renamed = open_renamed(project.root, project.entry, options.from, notes, environment)) {
    notes.push_back(fmt::format("{} was {} in {}", project.entry, renamed->path, options.from));
    earlier.entry = renamed->path.substr(renamed->path.rfind('/') + 1);
    earlier.files = std::move(renamed->files);
  }
  return earlier;
}

/// Nothing that has run, or a cluster with nothing in it: all there is now is new.
struct Nothing {
  model::Model model;
  graph::DependencyGraph graph;
  image::Contexts images;
  artifact::Tree tree;
};

class Comparison {
 public:
  Comparison(const Traced& before, const Traced& after)
      : before_(before),
        after_(after),
        old_names_(names_of(before.run->compilation.program)),
        names_(names_of(after.run->compilation.program)) {}

  std::vector<plan::Chapter> chapters() {
    Clusters clusters;
    for (const auto& output : outputs(before_.run->compilation))
      if (!output.tree.name.empty()) clusters[item_name(output)].first.emplace(output);
    for (const auto& output : outputs(after_.run->compilation))
      clusters[item_name(output)].second.emplace(output);
    std::vector<plan::Chapter> chapters;
    for (const auto& [name, pair] : clusters)
      chapters.push_back(
          {(pair.second ? pair.second : pair.first)->tree.name, steps(pair.first, pair.second)});
    check_successors(clusters);
    return chapters;
  }

 private:
  using Clusters = std::map<std::string, std::pair<std::optional<Output>, std::optional<Output>>>;

  /// Not that of the tree, which an environment has a part in: the machines are the same ones.
  static const std::string& item_name(const Output& output) {
    return output.model[output.model.cluster].name;
  }

  plan::Side side(const std::optional<Output>& output, const Traced& traced,
                  const std::map<std::string, Span>& names) const {
    const auto& [model, graph, images, tree] =
        output ? *output : Output{nothing_.model, nothing_.graph, nothing_.images, nothing_.tree};
    plan::Side side{model, graph, images, tree, traced.run->compilation.sources, traced.origins, names};
    for (const auto& file : traced.run->compilation.program.files) add_layers(file.items, side);
    side.removed = traced.run->compilation.lowered.removed;
    return side;
  }

  std::vector<plan::Step> steps(const std::optional<Output>& before, const std::optional<Output>& after) {
    const auto old = side(before, before_, old_names_), now = side(after, after_, names_);
    auto steps = plan::compare(old, now);
    plan::check(old, now, steps, after_.run->sink, before_.run->sink);
    return steps;
  }

  /// A cluster of another name is another one to its machines.
  void check_successors(const Clusters& clusters) {
    for (const auto& [old_name, gone] : clusters)
      for (const auto& [name, comes] : clusters)
        if (!gone.second && !comes.first)
          plan::check_successor(side(gone.first, before_, old_names_), side(comes.second, after_, names_),
                                after_.run->sink);
  }

  const Traced& before_;
  const Traced& after_;
  const std::map<std::string, Span> old_names_, names_;
  const Nothing nothing_;
};

bool declares_param(const sema::Program& program, const std::string& name) {
  return std::any_of(program.files.begin(), program.files.end(), [&](const ast::File& file) {
    return std::any_of(file.items.begin(), file.items.end(), [&](const ast::Item& item) {
      const auto* param = std::get_if<ast::Param>(&item.node);
      return param != nullptr && param->name.text == name;
    });
  });
}

bool reports(const Run& run, const diagnostics::Code& code) {
  const auto list = run.sink.sorted();
  return std::any_of(list.begin(), list.end(),
                     [&](const auto& diagnostic) { return diagnostic.code.number == code.number; });
}

std::string left_out(const std::string& from, std::string_view kind, const std::string& name) {
  return fmt::format("{} has no {} `{}` yet, and is compared without it", from, kind, name);
}

/// Without the params that the earlier sources did not have yet. What is left out is said.
void leave_out_params(const Run& refused, Options& options, Notes& notes) {
  std::erase_if(options.choices.params, [&](const auto& param) {
    const bool known = declares_param(refused.compilation.program, param.first);
    if (!known) notes.push_back(left_out(options.from, "param", param.first));
    return !known;
  });
}

bool share_a_machine(const Run& before, const Run& after) {
  std::set<std::pair<std::string, std::string>> machines;
  for (const auto& output : outputs(before.compilation))
    for (const auto& host : output.model.hosts) machines.emplace(host.name, host.address);
  const auto all = outputs(after.compilation);
  return std::any_of(all.begin(), all.end(), [&](const Output& output) {
    return std::any_of(output.model.hosts.begin(), output.model.hosts.end(), [&](const auto& host) {
      return machines.contains({host.name, host.address});
    });
  });
}

/// In an environment that is gone and had machines of the chosen one: that has only got another name.
std::optional<Traced> trace_renamed(const Project& earlier, Options options, const Run& refused,
                                    const Run& now, Notes& notes, Environment& environment) {
  constexpr std::string_view kind = "environment ";
  const auto chosen = options.choices.environment;
  const auto there = names_of(now.compilation.program);
  for (const auto& [name, place] : names_of(refused.compilation.program)) {
    if (!name.starts_with(kind) || there.contains(name)) continue;
    options.choices.environment = name.substr(kind.size());
    auto traced = trace(earlier, options, environment);
    if (traced.run->sink.has_errors() || !share_a_machine(*traced.run, now)) continue;
    notes.push_back(fmt::format("environment `{}` was `{}` in {}: they have the same machines", chosen,
                                options.choices.environment, options.from));
    return traced;
  }
  return std::nullopt;
}

/// Nothing that runs.
Traced all_new(std::string_view why, Notes& notes) {
  notes.push_back(fmt::format("{}, so all of it is new", why));
  return {{}, std::make_unique<Run>()};
}

bool has_machines(const Run& run) {
  const auto all = outputs(run.compilation);
  return std::any_of(all.begin(), all.end(),
                     [](const Output& output) { return output.model.hosts.size() > 0; });
}

/// Without the environment that they did not have yet, the earlier sources may be of another one.
bool is_elsewhere(const Run& before, const Run& now) {
  return !before.sink.has_errors() && has_machines(before) && !share_a_machine(before, now);
}

/// A revision from before there was a FILE has nothing that runs, nor has one with other environments only.
/// `traced` is what came of its sources as they are.
Traced compile_earlier(Traced traced, const Project& earlier, const Options& options, const Run& now,
                       Notes& notes, Environment& environment) {
  if (earlier.files->status(earlier.entry).kind == FileKind::missing)
    return all_new(earlier.entry + " is not in " + options.from, notes);
  if (!traced.run->sink.has_errors()) return traced;
  auto again = options;
  leave_out_params(*traced.run, again, notes);
  const bool is_new_environment = reports(*traced.run, catalog::unknown_environment.code);
  if (is_new_environment) {
    if (auto renamed = trace_renamed(earlier, again, *traced.run, now, notes, environment))
      return std::move(*renamed);
    again.choices.environment = "";
  }
  if (again.choices == options.choices) return traced;
  traced = trace(earlier, again, environment);
  if (again.choices.environment.empty() && reports(*traced.run, catalog::environment_needed.code))
    return all_new(options.from + " has other environments only", notes);
  if (is_new_environment && is_elsewhere(*traced.run, now))
    return all_new(fmt::format("{} has no machine of `{}`", options.from, options.choices.environment),
                   notes);
  if (is_new_environment) notes.push_back(left_out(options.from, "environment", options.choices.environment));
  return traced;
}

/// A file of an image that git leaves out makes another image here than anywhere else.
void note_ignored(const Project& project, const Project& earlier, const Run& now, Notes& notes,
                  Environment& environment) {
  std::set<std::string> added;
  for (const auto& output : outputs(now.compilation))
    for (const auto& file : output.model.files)
      if (!file.path.starts_with(standard_prefix) &&
          earlier.files->status(file.path).kind == FileKind::missing)
        added.insert(file.path);
  const auto ignored = ignored_files(project.root, added, environment);
  if (!ignored.empty())
    notes.push_back(fmt::format("git ignores {}, which no other checkout has", plan::some_of(ignored)));
}

bool changes_something(const std::vector<plan::Chapter>& chapters) {
  return std::any_of(chapters.begin(), chapters.end(), [](const plan::Chapter& chapter) {
    return std::any_of(chapter.steps.begin(), chapter.steps.end(), [](const plan::Step& step) {
      return step.action != plan::Action::keep || !step.changes.empty();
    });
  });
}

std::string show(const plan::Report& report, const std::string& format) {
  if (format == "json") return plan::json(report);
  return format == "markdown" ? plan::markdown(report) : plan::text(report);
}

/// What the comparison found, and not what each of the two compilations did: its numbers are the last ones.
std::vector<diagnostics::Diagnostic> found_by_plan(const Run& run) {
  auto list = run.sink.sorted();
  std::erase_if(list, [](const auto& found) { return found.code.number < catalog::renumbered.code.number; });
  return list;
}

/// Why there is no plan.
std::vector<diagnostics::Diagnostic> errors_of(const Run& run) {
  auto list = run.sink.sorted();
  std::erase_if(list, [](const auto& found) { return !is_error(found.code.severity); });
  return list;
}

std::vector<plan::Finding> in_words(const std::vector<diagnostics::Diagnostic>& list, const Run& run) {
  std::vector<plan::Finding> findings;
  for (const auto& found : list)
    findings.push_back({code_text(found.code), is_error(found.code.severity) ? "error" : "warning",
                        run.compilation.sources.place(found.span), found.message, found.hints});
  return findings;
}

/// Those that are about what is gone stand behind the others.
std::vector<plan::Finding> all_findings(const Run& before, const Run& now) {
  auto findings = in_words(found_by_plan(now), now);
  for (auto& gone : in_words(found_by_plan(before), before)) {
    gone.place += plan::in_earlier_sources;
    findings.push_back(std::move(gone));
  }
  return findings;
}

void show_found(const Run& run, const Options& options, Environment& environment) {
  diagnostics::Quota quota(options.limits.mistakes);
  for (const auto& one : found_by_plan(run))  // none of them can be allowed in the source
    if (quota.admit(one))
      environment.err << diagnostics::render_text(one, run.compilation.sources,
                                                  text_style(options, environment, run.root))
                      << fmt::format("`herdc explain {}` says more\n\n", code_text(one.code));
  environment.err << quota.summary();
}

/// The two know nothing of each other.
std::pair<Traced, Traced> trace_both(const Project& project, const Project& earlier, const Options& options,
                                     Environment& environment) {
  Traced now, before;
  syntax::both_with_stack(
      syntax::evaluation_stack, [&] { now = trace(project, options, environment); },
      [&] { before = trace(earlier, options, environment); });
  return {std::move(now), std::move(before)};
}

}  // namespace

int plan(const Options& options, Environment& environment) {
  const auto project = open_project(options.file, environment);
  if (!project) return exit_could_not_run;
  if (project->files->status(project->entry).kind == FileKind::missing &&
      is_revision(project->root, options.file, environment))
    return could_not_run(
        fmt::format("`{0}` is a revision of git, and no file: `herdc plan --from {0}`", options.file),
        environment);
  Notes notes;
  auto earlier = open_earlier(*project, options, notes, environment);
  if (!earlier) return exit_could_not_run;
  auto [now, as_it_was] = trace_both(*project, *earlier, options, environment);
  if (now.run->sink.has_errors()) {
    if (options.format != "text")
      environment.out << show({{}, notes, in_words(errors_of(*now.run), *now.run)}, options.format);
    return show_diagnostics(*now.run, options, environment);
  }
  if (reports(*as_it_was.run, catalog::renamed.code))
    notes.push_back(
        fmt::format("{} uses old spellings (HERD3041) and is compiled with the current ones", options.from));
  while (upgrade_old_spellings(*earlier, *as_it_was.run)) as_it_was = trace(*earlier, options, environment);
  auto before = compile_earlier(std::move(as_it_was), *earlier, options, *now.run, notes, environment);
  note_ignored(*project, *earlier, *now.run, notes, environment);
  for (const auto& note : notes) environment.err << fmt::format("note: {}\n", printable(note));
  if (before.run->sink.has_errors()) {
    show_diagnostics(*before.run, options, environment);
    return could_not_run(
        "the sources of --from " + options.from + " do not compile, so nothing can be compared", environment);
  }
  const auto chapters = Comparison(before, now).chapters();
  environment.out << show({chapters, notes, all_findings(*before.run, *now.run)}, options.format);
  for (const auto* run : {now.run.get(), before.run.get()}) show_found(*run, options, environment);
  const int code = exit_code_of(*now.run);
  for (auto* side : {&before, &now})
    environment.left_over.push_back(std::make_shared<Traced>(std::move(*side)));
  return code == exit_fine && options.exit_code && changes_something(chapters) ? exit_findings : code;
}

}  // namespace herdc::driver
