#include <fmt/format.h>

#include <ostream>

#include "compiler/images/source_context.h"
#include "compiler/output/paths.h"
#include "tools/cli/commands.h"
#include "tools/cli/project.h"
#include "tools/lock/builds.h"
#include "tools/lock/update_lock.h"

namespace herdc::cli {

int run_lock_built(const Options& options, Environment& environment) {
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  const auto run = compile_project(*project, options, environment);
  if (run->sink.has_errors()) return show_diagnostics(*run, options, environment);
  for (auto& cluster : run->compilation.clusters) {
    if (const auto hashed =
            image::hash_checkout(cluster.model, cluster.graph, *project->files, cluster.images);
        !hashed) {
      return report_fatal(hashed.failure().message, environment);
    }
  }
  const auto& c = run->compilation;
  auto lock = pin::with_project_id(c.lowered.lock);
  const auto directory = output_directory(*project, options);
  const auto trees = environment.open(directory);
  if (!trees) return report_fatal(trees.failure().message, environment);
  bool any = false;
  for (const auto& cluster : c.clusters) {
    const auto name = fmt::format("{}/{}", cluster.tree.name, output::builds_name);
    if ((*trees)->status(name).kind == FileKind::missing) continue;
    any = true;
    RegistryLogins logins(secret_settings(*project, options), environment);
    logins.add(cluster.model);
    if (const auto recorded =
            pin::record_builds(cluster, directory, *run, lock, logins, read_settings(options), environment);
        !recorded) {
      return report_fatal(recorded.failure().message, environment);
    }
  }
  if (!any) {
    return report_fatal(
        fmt::format("no generated directory in `{}` contains {}; run `herdc build --images` instead",
                    directory, output::builds_name),
        environment);
  }
  if (run->sink.has_errors()) return show_diagnostics(*run, options, environment);
  const auto status = save_lock(*project, lock, c.lock, options, environment);
  if (status == exit_success && lock != c.lock && environment.terminal && !options.quiet) {
    environment.err << "next: run `herdc build`, and commit herd.lock with the generated files\n";
  }
  return status;
}

}  // namespace herdc::cli
