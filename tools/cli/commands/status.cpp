#include <fmt/format.h>

#include <ostream>

#include "compiler/support/base/text.h"
#include "tools/cli/commands.h"
#include "tools/cli/remote.h"
#include "tools/deploy/checkout/checkout.h"
#include "tools/deploy/executor/blocked_ports.h"
#include "tools/deploy/executor/identities.h"
#include "tools/deploy/executor/queries.h"
#include "tools/lock/builds.h"

namespace herdc::cli {

int run_status(const Options& options, Environment& environment) {
  return with_deployed_builds(
      options, environment, [&](const Project& project, pipeline::Cluster& cluster, Remote& remote) {
        Wait wait(remote.emit, "", deploy::hashing_activity);
        const auto outdated = pin::outdated_builds(project, cluster);
        wait.set_activity("");
        if (!outdated) return report_fatal(outdated.failure().message, environment);
        if (!outdated->empty()) {
          environment.err << fmt::format("note: `herdc deploy` would first build {}: {}\n",
                                         count_noun(outdated->size(), "image"),
                                         join(keys_of(*outdated), ", "));
        }
        for (const auto& launcher : remote.scope().cluster.launchers) {
          if (launcher.hosts.empty() && !launcher.workloads.empty()) {
            environment.err << fmt::format(
                "note: the apps on {} are not shown, because it has no hosts; use --launch-host and "
                "--launch-option\n",
                launcher.name);
          }
        }
        const auto hosts = remote.hosts();
        auto scope = hosts.scope;
        scope.reported_addresses = deploy::query_addresses(hosts);
        const auto rows =
            deploy::query_status(deploy::Hosts(hosts, scope), {.measures_usage = options.remote.usage});
        remote.output.print_status(rows);
        const bool is_fine = std::ranges::all_of(rows, &deploy::StatusRow::is_fine);
        // With `--format json`, the output is a single document.
        if (!is_fine && options.format != "json") deploy::report_blocked_ports(remote.hosts(), remote.emit);
        return Remote::exit_status(is_fine);
      });
}

}  // namespace herdc::cli
