#include "tools/deploy/executor/alerts.h"

#include "tools/cli/commands.h"
#include "tools/cli/remote.h"

/// `herdc alerts test`.
namespace herdc::cli {

int run_alerts(const Options& options, Environment& environment) {
  return with_remote(options, environment, [&](const Project&, pipeline::Cluster&, Remote& remote) {
    if (!remote.scope().cluster.alerts) {
      return report_fatal("the cluster has no alerts; see `herdc reference std.prometheus.alerts`",
                          environment);
    }
    return Remote::exit_status(deploy::test_alerts(remote.hosts(), remote.emit));
  });
}

}  // namespace herdc::cli
