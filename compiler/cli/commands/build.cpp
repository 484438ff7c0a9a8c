#include <fmt/format.h>

#include <ostream>

#include "compiler/cli/commands.h"
#include "compiler/cli/project.h"
#include "compiler/output/write.h"
#include "compiler/support/base/text.h"
#include "compiler/tools/project/build_cache.h"

namespace herdc::cli {
namespace {

/// Reports an error if the manifest gave `host` a different ordinal, or gave its ordinal to another host.
void compare_ordinal(const model::Ordinals& before, const std::string& service, const std::string& host,
                     std::int64_t number, Span place, DiagnosticSink& sink) {
  const auto hint =
      "ordinals are stored on the hosts (as ZooKeeper's `myid`, for example); restore herd.lock from git or "
      "correct its entries";
  // A shared ordinal results from a merge, so one of the hosts has to change.
  const auto is_shared = [&](std::int64_t old) {
    return std::count_if(before.begin(), before.end(), [&](const auto& row) { return row.second == old; }) >
           1;
  };
  if (const auto known = before.find(host);
      known != before.end() && known->second != number && !is_shared(known->second)) {
    sink.report(catalog::ordinal_moved, place, host, service, number, known->second).with_hint(hint);
  }
  for (const auto& [other, old] : before) {
    if (old == number && other != host && !before.contains(host)) {
      sink.report(catalog::ordinal_taken, place, host, service, number, other).with_hint(hint);
    }
  }
}

/// Guards against a lost or edited herd.lock renumbering running hosts.
void compare_ordinals(const pipeline::Compilation& c, const pipeline::Cluster& cluster,
                      const std::string& output_directory, DiagnosticSink& sink) {
  if (cluster.model.ordinals.empty()) return;
  const auto manifest = output::read_manifest(output_directory, cluster.tree.name, sink);
  if (!manifest || !*manifest) return;
  for (const auto& [service, before] : (*manifest)->facts.ordinals) {
    const auto now = cluster.model.ordinals.find(service);
    if (now == cluster.model.ordinals.end()) continue;
    const auto lock = c.sources.find(pipeline::lock_file);
    const Span place = lock ? Span{*lock, 0, 0} : Span{};
    for (const auto& [host, number] : now->second) {
      compare_ordinal(before, service, host, number, place, sink);
    }
  }
}

/// Lists the images whose source changed since the build recorded in herd.lock.
std::vector<std::string> changed_since_build(const pipeline::Compilation& c) {
  std::vector<std::string> images;
  for (const auto& cluster : c.clusters) {
    for (const auto& [image, build] : cluster.model.builds) {
      const auto rows = c.lowered.lock.builds.find(cluster.tree.name);
      if (rows == c.lowered.lock.builds.end() || !rows->second.contains(image)) {
        images.push_back(fmt::format("`{}`", image));
      }
    }
  }
  return images;
}

/// Describes why herd.lock is out of date, as the predicate of a sentence.
std::string describe_stale_lock(const pipeline::Compilation& c) {
  if (c.lock.conflicted) return "has a merge conflict";
  if (c.lock.node_ports != c.lowered.lock.node_ports) return "is missing Kubernetes node ports";
  std::vector<std::string> services;
  for (const auto& cluster : c.clusters) {
    for (const auto& [service, numbers] : cluster.model.ordinals) {
      const auto rows_of = [&, &service = service](const sema::Lock& lock) {
        const auto* rows = lock.find(cluster.tree.name, service);
        return rows != nullptr ? *rows : model::Ordinals{};
      };
      if (rows_of(c.lock) != rows_of(c.lowered.lock)) services.push_back(fmt::format("`{}`", service));
    }
  }
  if (services.empty()) {
    return fmt::format("has outdated image IDs for {}", enumerate(changed_since_build(c)));
  }
  return fmt::format("is missing host ordinals for {}", enumerate(services));
}

void show_up_to_date(const std::string& tree, std::size_t files, const Options& options,
                     Environment& environment) {
  if (!options.quiet) environment.out << fmt::format("{} is up to date ({} files)\n", tree, files);
}

void list_changes(const output::Changes& changes, const std::string& tree, std::ostream& out) {
  for (const auto& path : changes.added) out << fmt::format("new      {}/{}\n", tree, path);
  for (const auto& path : changes.changed) {
    if (!changes.converted.contains(path)) out << fmt::format("changed  {}/{}\n", tree, path);
  }
  for (const auto& path : changes.modes) out << fmt::format("mode     {}/{}\n", tree, path);
  for (const auto& path : changes.removed) out << fmt::format("removed  {}/{}\n", tree, path);
}

void show_report(const output::Report& report, const std::string& tree, const Options& options,
                 Environment& environment) {
  const auto& changes = report.changes;
  if (!report.wrote) return show_up_to_date(tree, changes.unchanged.size(), options, environment);
  if (options.quiet) return;
  constexpr std::size_t max_listed_files = 20;  // `git status` lists any number
  if (changes.added.size() + changes.changed.size() + changes.modes.size() + changes.removed.size() <=
      max_listed_files) {
    list_changes(changes, tree, environment.out);
  }
  environment.out << fmt::format("{}: {} new, {} changed, {} removed, {} unchanged\n", tree,
                                 changes.added.size(), changes.changed.size() + changes.modes.size(),
                                 changes.removed.size(), changes.unchanged.size());
}

/// Performs a dry run for every cluster, so that a conflict in one prevents writing any.
Status plan_all(const Project& project, const pipeline::Compilation& c, const std::string& directory,
                DiagnosticSink& sink) {
  for (const auto& cluster : c.clusters) {
    if (const auto plan = output::plan_tree(cluster.tree, facts_of(project, cluster), directory, sink);
        !plan) {
      return plan.failure();
    }
  }
  return success();
}

/// Returns true if `tree` was generated by this project for an environment that no longer exists. Machines
/// may still be using it.
bool is_orphaned(const std::string& tree, const std::string& entry, const std::string& directory,
                 const pipeline::Compilation& c) {
  const auto& all = c.clusters;
  const bool name_matches = std::any_of(all.begin(), all.end(), [&](const pipeline::Cluster& cluster) {
    const auto& cluster_name = cluster.model[cluster.model.cluster].name;
    return tree == cluster_name || tree.starts_with(cluster_name + "-");
  });
  if (!name_matches || c.lowered.trees.contains(tree)) return false;
  DiagnosticSink unread;  // an invalid manifest just means "no"
  const auto manifest = output::read_manifest(directory, tree, unread);
  return manifest && *manifest && (*manifest)->facts.entry == entry;
}

/// Prints a note for each orphaned directory. Returns true if there were any.
bool report_orphaned(const Project& project, const pipeline::Compilation& c, const std::string& directory,
                     Environment& environment) {
  const auto files = environment.open(directory);
  const auto trees = files ? (*files)->list("") : Result<std::vector<std::string>>(files.failure());
  bool any = false;
  for (const auto& tree : trees ? *trees : std::vector<std::string>{}) {
    if (!is_orphaned(tree, project.entry, directory, c)) continue;
    any = true;
    environment.err << fmt::format("note: {}/{} is no longer generated; delete it once no host uses it\n",
                                   directory, tree);
  }
  return any;
}

using Reports = std::vector<std::pair<std::string, output::Report>>;  // by generated directory

/// Reports one warning for all generated files whose line endings were converted.
void report_conversions(const Reports& reports, const Options& options, DiagnosticSink& sink) {
  std::size_t count = 0;
  for (const auto& [tree, report] : reports) count += report.changes.converted.size();
  if (count == 0) return;
  sink.report(catalog::line_endings_converted, {}, count_noun(count, "generated file"))
      .with_hint(options.compare || sink.has_errors() ? "run `herdc build` to restore them"
                                                      : "this build restored them")
      .with_hint(
          "commit the `.gitattributes` file of the generated directory, which turns the conversion off");
}

/// Caches the build if it reported nothing and left herd.lock unchanged.
void update_cache(const CompiledProject& run, Reports reports, const tools::RecordingFileSystem& files,
                  const Options& options, const Environment& environment) {
  if (!run.sink.sorted().empty() || !(run.compilation.lock == run.compilation.lowered.lock)) return;
  std::vector<tools::CachedBuild::Tree> trees;
  for (auto& [tree, report] : reports) trees.push_back({tree, std::move(report.fingerprint)});
  tools::cache_build(files, std::move(trees), run.sink.suppressed_count(), options.line, environment);
}

int write_trees(const Project& project, CompiledProject& run, const std::string& directory,
                const tools::RecordingFileSystem& files, const Options& options, Environment& environment) {
  Reports reports;
  std::optional<Failure> failure;
  for (const auto& cluster : run.compilation.clusters) {
    if (failure || run.sink.has_errors()) break;
    auto report = output::write_tree(cluster.tree, facts_of(project, cluster), directory, run.sink);
    if (report) {
      reports.emplace_back(cluster.tree.name, std::move(*report));
    } else {
      failure = report.failure();
    }
  }
  if (!failure) report_conversions(reports, options, run.sink);
  const int code = show_diagnostics(run, options, environment);
  if (failure) return report_fatal(failure->message, environment);
  if (code != exit_success) return code;
  for (const auto& [tree, report] : reports) {
    show_report(report, fmt::format("{}/{}", directory, tree), options, environment);
  }
  if (environment.terminal && !options.quiet &&
      std::ranges::any_of(reports, [](const auto& tree) { return tree.second.wrote; })) {
    environment.err << "next: commit the generated files, and run `herdc deploy` to update the hosts\n";
  }
  if (!report_orphaned(project, run.compilation, directory, environment)) {
    update_cache(run, std::move(reports), files, options, environment);
  }
  return code;
}

/// Writes herd.lock before the generated files, so that a crash in between cannot lose ordinals.
int write(const Project& project, CompiledProject& run, const std::string& directory,
          const tools::RecordingFileSystem& files, const Options& options, Environment& environment) {
  const auto& c = run.compilation;
  for (const auto& cluster : c.clusters) compare_ordinals(c, cluster, directory, run.sink);
  const bool lock_changed = !(c.lock == c.lowered.lock);
  if (lock_changed && options.locked) {
    run.sink.report(catalog::lock_incomplete, Span{}, describe_stale_lock(c));
  }
  if (run.sink.has_errors()) return show_diagnostics(run, options, environment);
  if (lock_changed || c.clusters.size() > 1) {
    const auto plan = plan_all(project, c, directory, run.sink);
    if (!plan) return report_fatal(plan.failure().message, environment);
    if (run.sink.has_errors()) return show_diagnostics(run, options, environment);
  }
  if (lock_changed) {
    const auto replaced = tools::write_lock_file(project, c.lowered.lock);
    if (!replaced) return report_fatal(replaced.failure().message, environment);
  }
  return write_trees(project, run, directory, files, options, environment);
}

/// Prints the result of `--check` for one cluster. Returns true if its generated files are up to date.
bool is_current(output::Report& report, const std::string& tree, const Options& options,
                Environment& environment) {
  auto& changes = report.changes;
  if (report.interrupted) {
    return environment.out << fmt::format("{}: the previous build was interrupted\n", tree), false;
  }
  changes.modes.clear();  // git does not track them, and they depend on the umask
  list_changes(changes, tree, environment.out);
  for (const auto& path : report.unexpected) {
    environment.out << fmt::format("foreign  {}/{}\n", tree, printable(path));
  }
  if (changes.nothing() && report.unexpected.empty()) {
    show_up_to_date(tree, changes.unchanged.size(), options, environment);
  }
  return changes.nothing();
}

/// Runs `build --check`, the dry run of `write`.
int compare_with_output(const Project& project, CompiledProject& run, const std::string& directory,
                        const Options& options, Environment& environment) {
  const auto& c = run.compilation;
  Reports reports;
  for (const auto& cluster : c.clusters) {
    compare_ordinals(c, cluster, directory, run.sink);
    auto report = output::plan_tree(cluster.tree, facts_of(project, cluster), directory, run.sink);
    if (!report) return report_fatal(report.failure().message, environment);
    reports.emplace_back(fmt::format("{}/{}", directory, cluster.tree.name), std::move(*report));
  }
  report_conversions(reports, options, run.sink);
  if (const int code = show_diagnostics(run, options, environment); code != exit_success) return code;
  bool current = c.lock == c.lowered.lock;
  if (!current) {
    environment.out << fmt::format("changed  {}: it {}\n", pipeline::lock_file, describe_stale_lock(c));
  }
  for (auto& [tree, report] : reports) current &= is_current(report, tree, options, environment);
  if (!current) {
    environment.out
        << "run `herdc build` to update the files, or `herdc plan` to preview the effect on the hosts\n";
  }
  const bool clean =
      std::ranges::all_of(reports, [](const auto& tree) { return tree.second.unexpected.empty(); });
  if (!clean) environment.out << "move or delete the foreign files, which herdc did not generate\n";
  return current && clean ? exit_success : exit_findings;
}

}  // namespace

int run_build(const Options& options, Environment& environment) {
  auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  if (!options.layers.empty()) return print_layers(*project, options, environment);
  const auto directory = output_directory(*project, options);
  if (!options.print && !options.timings && !options.compare) {
    if (const auto last = tools::find_cached_build(*project->files, directory, options.line, environment)) {
      if (!options.quiet) environment.err << diagnostics::render_summary({}, last->suppressed);
      for (const auto& tree : last->trees) {
        show_up_to_date(fmt::format("{}/{}", directory, tree.name), tree.files.paths.size(), options,
                        environment);
      }
      return exit_success;
    }
  }
  auto recording = std::make_unique<tools::RecordingFileSystem>(std::move(project->files));
  const auto& files = *recording;
  project->files = std::move(recording);
  const std::shared_ptr<CompiledProject> run = compile_project(*project, options, environment);
  environment.retained.push_back(run);
  if (run->sink.has_errors() || options.print) {
    if (options.print) environment.out << pipeline::print(run->compilation, *options.print);
    return show_diagnostics(*run, options, environment);
  }
  const auto ended = stopwatch(options, environment);
  const int code = options.compare ? compare_with_output(*project, *run, directory, options, environment)
                                   : write(*project, *run, directory, files, options, environment);
  if (ended) ended(options.compare ? "compare" : "write");
  return code;
}

}  // namespace herdc::cli
