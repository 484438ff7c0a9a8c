#include <fmt/format.h>

#include <ostream>

#include "compiler/base/text.h"
#include "compiler/cli/commands.h"
#include "compiler/cli/remote.h"

namespace herdc::cli {

int run_status(const Options& options, Environment& environment) {
  if (const auto found = require_program("ansible-playbook", "ansible-core", environment); !found)
    return report_fatal(found.failure().message, environment);
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  const auto run = compile_project(*project, options, environment);
  if (run->sink.has_errors()) return show_diagnostics(*run, options, environment), exit_fatal;
  const auto cluster = select_cluster(run->compilation, options);
  if (!cluster) return report_fatal(cluster.failure().message, environment);
  const auto limit = limit_arguments((*cluster)->model, options);
  if (!limit) return report_fatal(limit.failure().message, environment);
  const auto outdated = outdated_images(*project, **cluster);
  if (!outdated) return report_fatal(outdated.failure().message, environment);
  if (!outdated->empty())
    environment.err << fmt::format("note: `herdc deploy` would first build {}: {}\n",
                                   count_noun(outdated->size(), "image"), join(*outdated, ", "));
  return run_playbook({"status.yml", {{"herd_format", options.format}}, *limit}, *project, **cluster, options,
                      environment);
}

}  // namespace herdc::cli
