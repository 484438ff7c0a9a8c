#include <fmt/format.h>

#include <ostream>

#include "compiler/cli/commands.h"
#include "compiler/cli/remote.h"
#include "compiler/support/base/text.h"

namespace herdc::cli {

int run_status(const Options& options, Environment& environment) {
  return with_ansible_cluster(options, environment, [&](const Project& project, pipeline::Cluster& cluster) {
    const auto limit = limit_arguments(cluster.model, options);
    if (!limit) return report_fatal(limit.failure().message, environment);
    const auto outdated = outdated_images(project, cluster);
    if (!outdated) return report_fatal(outdated.failure().message, environment);
    if (!outdated->empty())
      environment.err << fmt::format("note: `herdc deploy` would first build {}: {}\n",
                                     count_noun(outdated->size(), "image"), join(*outdated, ", "));
    return run_playbook({"status.yml", {{"herd_format", options.format}}, *limit}, project, cluster, options,
                        environment);
  });
}

}  // namespace herdc::cli
