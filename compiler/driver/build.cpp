#include <fmt/format.h>

#include <ostream>

#include "compiler/base/both.h"
#include "compiler/base/replace_file.h"
#include "compiler/base/text.h"
#include "compiler/driver/commands.h"
#include "compiler/driver/last_build.h"
#include "compiler/driver/project.h"
#include "compiler/output/write.h"

namespace herdc::driver {
namespace {

/// What the tree that is there says of one host's number: its own row, or another host that had it.
void compare_ordinal(const model::Ordinals& before, const std::string& service, const std::string& host,
                     std::int64_t number, Span place, DiagnosticSink& sink) {
  const auto way_out =
      "a number lies on a disk (a ZooKeeper's myid): take herd.lock back from git, or correct its rows";
  // A number that two hosts share comes from a merge, and one of them must give it up.
  const auto is_shared = [&](std::int64_t old) {
    return std::count_if(before.begin(), before.end(), [&](const auto& row) { return row.second == old; }) >
           1;
  };
  if (const auto known = before.find(host);
      known != before.end() && known->second != number && !is_shared(known->second))
    sink.report(catalog::ordinal_moved, place, host, service, number, known->second).with_hint(way_out);
  for (const auto& [other, old] : before)
    if (old == number && other != host && !before.contains(host))
      sink.report(catalog::ordinal_taken, place, host, service, number, other).with_hint(way_out);
}

/// A lost or edited herd.lock must not renumber what runs.
void compare_ordinals(const Compilation& c, const Output& output, const std::string& output_directory,
                      DiagnosticSink& sink) {
  if (output.model.ordinals.empty()) return;
  const auto manifest = output::read_manifest(output_directory, output.tree.name, sink);
  if (!manifest || !*manifest) return;
  for (const auto& [service, before] : (*manifest)->facts.ordinals) {
    const auto now = output.model.ordinals.find(service);
    if (now == output.model.ordinals.end()) continue;
    const auto lock = c.sources.find(lock_file);
    const Span place = lock ? Span{*lock, 0, 0} : Span{};
    for (const auto& [host, number] : now->second)
      compare_ordinal(before, service, host, number, place, sink);
  }
}

/// Images whose source has changed since the build that herd.lock knows.
std::vector<std::string> changed_since_build(const Compilation& c) {
  std::vector<std::string> images;
  for (const auto& output : outputs(c))
    for (const auto& [image, build] : output.model.builds) {
      const auto rows = c.lowered.lock.builds.find(output.tree.name);
      if (rows == c.lowered.lock.builds.end() || !rows->second.contains(image))
        images.push_back(fmt::format("`{}`", image));
    }
  return images;
}

/// What a build would change in it.
std::string stale_in_lock(const Compilation& c) {
  if (c.lock.conflicted) return "has a merge conflict";
  std::vector<std::string> services;
  for (const auto& output : outputs(c))
    for (const auto& [service, numbers] : output.model.ordinals) {
      const auto rows_of = [&, &service = service](const sema::Lock& lock) {
        const auto* rows = lock.find(output.tree.name, service);
        return rows != nullptr ? *rows : model::Ordinals{};
      };
      if (rows_of(c.lock) != rows_of(c.lowered.lock)) services.push_back(fmt::format("`{}`", service));
    }
  if (services.empty()) return fmt::format("has ids of an earlier {}", enumerate(changed_since_build(c)));
  return fmt::format("lacks numbers of hosts of {}", enumerate(services));
}

void show_current(const std::string& tree, std::size_t files, const Options& options,
                  Environment& environment) {
  if (!options.quiet) environment.out << fmt::format("{} is current: {} files\n", tree, files);
}

void list_changes(const output::Changes& changes, const std::string& tree, std::ostream& out) {
  for (const auto& path : changes.added) out << fmt::format("new      {}/{}\n", tree, path);
  for (const auto& path : changes.changed)
    if (!changes.converted.contains(path)) out << fmt::format("changed  {}/{}\n", tree, path);
  for (const auto& path : changes.modes) out << fmt::format("mode     {}/{}\n", tree, path);
  for (const auto& path : changes.removed) out << fmt::format("removed  {}/{}\n", tree, path);
}

void show_report(const output::Report& report, const std::string& tree, const Options& options,
                 Environment& environment) {
  const auto& changes = report.changes;
  if (!report.wrote) return show_current(tree, changes.unchanged.size(), options, environment);
  if (options.quiet) return;
  list_changes(changes, tree, environment.out);
  environment.out << fmt::format("{}: {} new, {} changed, {} removed, {} unchanged\n", tree,
                                 changes.added.size(), changes.changed.size() + changes.modes.size(),
                                 changes.removed.size(), changes.unchanged.size());
  if (report.method == "journal") environment.out << fmt::format("written file by file: {}\n", report.reason);
}

/// Whether each tree can be written as it stands; the reason when the disk says no.
Status plan_all(const Project& project, const Compilation& c, const std::string& directory,
                const output::SeenTrees& seen, DiagnosticSink& sink) {
  for (const auto& output : outputs(c))
    if (const auto plan = output::plan_tree(output.tree, facts_of(project, output), directory, sink,
                                            seen.of(output.tree.name));
        !plan)
      return plan.failure();
  return success();
}

/// Of an environment that is gone, or of the time before there was one: it looks like those of now, and
/// machines may go on using it.
bool is_forsaken(const std::string& tree, const std::string& entry, const std::string& directory,
                 const Compilation& c) {
  const auto all = outputs(c);
  const bool is_called_so = std::any_of(all.begin(), all.end(), [&](const Output& output) {
    const auto& cluster = output.model[output.model.cluster].name;
    return tree == cluster || tree.starts_with(cluster + "-");
  });
  if (!is_called_so || c.lowered.trees.contains(tree)) return false;
  DiagnosticSink unread;  // it is only asked whether the tree is of this project
  const auto manifest = output::read_manifest(directory, tree, unread);
  return manifest && *manifest && (*manifest)->facts.entry == entry;
}

/// Whether there was anything to say.
bool show_forsaken(const Project& project, const Compilation& c, const std::string& directory,
                   Environment& environment) {
  const auto files = environment.open(directory);
  const auto trees = files ? (*files)->list("") : Result<std::vector<std::string>>(files.failure());
  bool any = false;
  for (const auto& tree : trees ? *trees : std::vector<std::string>{}) {
    if (!is_forsaken(tree, project.entry, directory, c)) continue;
    any = true;
    environment.err << fmt::format("note: {}/{} is not built any more; delete it when no machine uses it\n",
                                   directory, tree);
  }
  return any;
}

using Reports = std::vector<std::pair<std::string, output::Report>>;  // by the name of the tree

/// Reports one warning for all generated files whose line endings were converted.
void report_conversions(const Reports& reports, const Options& options, DiagnosticSink& sink) {
  std::size_t count = 0;
  for (const auto& [tree, report] : reports) count += report.changes.converted.size();
  if (count == 0) return;
  sink.report(catalog::line_endings_converted, {},
              fmt::format("{} generated {}", count, count == 1 ? "file" : "files"))
      .with_hint(options.compare || sink.has_errors() ? "run `herdc build` to restore them"
                                                      : "this build restored them")
      .with_hint(
          "commit the `.gitattributes` file of the generated directory, which turns the conversion off");
}

/// A build that had no diagnostic and left herd.lock as it was would do the same again.
void remember(const Run& run, Reports reports, const AskedFiles& files, const Options& options,
              const Environment& environment) {
  if (!run.sink.sorted().empty() || !(run.compilation.lock == run.compilation.lowered.lock)) return;
  std::vector<LastBuild::Tree> trees;
  for (auto& [tree, report] : reports) trees.push_back({tree, std::move(report.fingerprint)});
  remember_build(files, std::move(trees), run.sink.allowed(), options, environment);
}

int write_trees(const Project& project, Run& run, const std::string& directory, const output::SeenTrees& seen,
                const AskedFiles& files, const Options& options, Environment& environment) {
  Reports reports;
  std::optional<Failure> failure;
  for (const auto& output : outputs(run.compilation)) {
    if (failure || run.sink.has_errors()) break;
    auto report = output::write_tree(output.tree, facts_of(project, output), directory, run.sink,
                                     seen.of(output.tree.name));
    if (report)
      reports.emplace_back(output.tree.name, std::move(*report));
    else
      failure = report.failure();
  }
  if (!failure) report_conversions(reports, options, run.sink);
  const int code = show_diagnostics(run, options, environment);
  if (failure) return could_not_run(failure->message, environment);
  if (code != exit_fine) return code;
  for (const auto& [tree, report] : reports)
    show_report(report, fmt::format("{}/{}", directory, tree), options, environment);
  if (!show_forsaken(project, run.compilation, directory, environment))
    remember(run, std::move(reports), files, options, environment);
  return code;
}

/// The lock first, then the trees: a tree without its numbers would lose them, a lock without its tree does
/// not.
int write(const Project& project, Run& run, const std::string& directory, const output::SeenTrees& seen,
          const AskedFiles& files, const Options& options, Environment& environment) {
  const auto& c = run.compilation;
  for (const auto& output : outputs(c)) compare_ordinals(c, output, directory, run.sink);
  const bool lock_changed = !(c.lock == c.lowered.lock);
  if (lock_changed && options.locked) run.sink.report(catalog::lock_incomplete, Span{}, stale_in_lock(c));
  if (run.sink.has_errors()) return show_diagnostics(run, options, environment);
  if (lock_changed || outputs(c).size() > 1) {
    const auto plan = plan_all(project, c, directory, seen, run.sink);
    if (!plan) return could_not_run(plan.failure().message, environment);
    if (run.sink.has_errors()) return show_diagnostics(run, options, environment);
  }
  if (lock_changed) {
    const auto replaced = replace_file(path_in(project, lock_file), sema::write_lock(c.lowered.lock));
    if (!replaced) return could_not_run(replaced.failure().message, environment);
  }
  return write_trees(project, run, directory, seen, files, options, environment);
}

/// One tree for `--check`: whether a build would leave it as it is.
bool is_current(output::Report& report, const std::string& tree, const Options& options,
                Environment& environment) {
  auto& changes = report.changes;
  if (report.interrupted)
    return environment.out << fmt::format("{}: the build before this one was interrupted\n", tree), false;
  changes.modes.clear();  // git does not keep them, and each umask makes others
  if (changes.nothing())
    show_current(tree, changes.unchanged.size(), options, environment);
  else
    list_changes(changes, tree, environment.out);
  return changes.nothing();
}

/// `--check`: what `write` would do.
int compare_with_output(const Project& project, Run& run, const std::string& directory,
                        const output::SeenTrees& seen, const Options& options, Environment& environment) {
  const auto& c = run.compilation;
  Reports reports;
  for (const auto& output : outputs(c)) {
    compare_ordinals(c, output, directory, run.sink);
    auto report = output::plan_tree(output.tree, facts_of(project, output), directory, run.sink,
                                    seen.of(output.tree.name));
    if (!report) return could_not_run(report.failure().message, environment);
    reports.emplace_back(fmt::format("{}/{}", directory, output.tree.name), std::move(*report));
  }
  report_conversions(reports, options, run.sink);
  if (const int code = show_diagnostics(run, options, environment); code != exit_fine) return code;
  bool current = c.lock == c.lowered.lock;
  if (!current) environment.out << fmt::format("changed  {}: it {}\n", lock_file, stale_in_lock(c));
  for (auto& [tree, report] : reports) current &= is_current(report, tree, options, environment);
  if (!current) environment.out << "`herdc build` writes it; `herdc plan` says what it does to machines\n";
  return current ? exit_fine : exit_findings;
}

/// While one thread compiles, the other one reads the manifests of the last build.
std::shared_ptr<Run> compile_beside(const Project& project, const std::string& directory,
                                    output::SeenTrees& seen, const Options& options,
                                    Environment& environment) {
  std::shared_ptr<Run> run;
  std::atomic<bool> compiled = false;
  both(
      [&] {
        const AtEnd end{compiled};
        run = compile_project(project, options, environment);
      },
      [&] { seen = output::look_at_trees(directory, compiled); });
  return run;
}

}  // namespace

int build(const Options& options, Environment& environment) {
  auto project = open_project(options.file, environment);
  if (!project) return exit_could_not_run;
  if (!options.layers.empty()) return print_layers(*project, options, environment);
  const auto directory = options.output.empty() ? path_in(*project, "generated") : options.output;
  if (!options.print && !options.timings && !options.compare)
    if (const auto last = find_last_build(*project->files, directory, options, environment)) {
      if (!options.quiet) environment.err << diagnostics::render_closing({}, last->allowed);
      for (const auto& tree : last->trees)
        show_current(fmt::format("{}/{}", directory, tree.name), tree.files.paths.size(), options,
                     environment);
      return exit_fine;
    }
  auto asked = std::make_unique<AskedFiles>(std::move(project->files));
  const auto& files = *asked;
  project->files = std::move(asked);
  const auto kept = std::make_shared<output::SeenTrees>();
  environment.left_over.push_back(kept);
  auto& seen = *kept;
  const auto run = compile_beside(*project, directory, seen, options, environment);
  environment.left_over.push_back(run);
  if (run->sink.has_errors() || options.print) {
    if (options.print) environment.out << print(run->compilation, *options.print);
    return show_diagnostics(*run, options, environment);
  }
  const auto ended = stopwatch(options, environment);
  const int code = options.compare
                       ? compare_with_output(*project, *run, directory, seen, options, environment)
                       : write(*project, *run, directory, seen, files, options, environment);
  if (ended) ended(options.compare ? "compare" : "write");
  return code;
}

}  // namespace herdc::driver
