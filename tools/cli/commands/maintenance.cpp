#include <fmt/format.h>

#include <algorithm>

#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/process.h"
#include "compiler/support/platform/random.h"
#include "compiler/support/platform/streams.h"
#include "compiler/support/platform/system.h"
#include "tools/cli/commands.h"
#include "tools/cli/remote.h"

/// `herdc restart`, `herdc stop`, `herdc start`, `herdc drain`, `herdc undrain` and `herdc reboot`.
namespace herdc::cli {
namespace {

using deploy::Maintenance;

/// Fails unless each of `names` is that of a service, a proxy or an app.
Status check_workload_names(const deploy::Deployment& cluster, const std::vector<std::string>& names) {
  std::vector<std::string> known;
  for (const auto& service : cluster.services) {
    if (!service.job && service.replica_of.empty()) known.push_back(service.name);
  }
  for (const auto& launcher : cluster.launchers) {
    for (const auto& [name, workload] : launcher.workloads) {
      if (!workload.is_job) known.push_back(name);
    }
  }
  for (const auto& name : names) {
    if (std::ranges::count(known, name) == 0) {
      return Failure{fmt::format("unknown service, proxy or app `{}`; {}", name,
                                 suggest(name, known, "possible values are").text)};
    }
  }
  return success();
}

/// Returns the hosts that the command changes. The scope has the others too, because they take over.
Result<deploy::Names> find_targets(const Remote& remote, const std::vector<std::string>& patterns,
                                   std::string_view option) {
  const auto selected = remote.find_hosts(patterns, option);
  if (!selected) return selected;
  deploy::Names targets;
  for (const auto& host : remote.scope().cluster.hosts) {
    if (!host.is_retired && selected->contains(host.name)) targets.insert(host.name);
  }
  if (targets.empty()) return Failure{"no selected host is a machine or an agent in service"};
  return targets;
}

std::string own_machine() {
  return fmt::format("{} {}", platform::boot_id(), platform::this_process().machine);
}

int maintain(Maintenance::Kind kind, const std::vector<std::string>& patterns, const Options& options,
             Environment& environment) {
  return with_deployed_builds(
      options, environment, [&](const Project& project, pipeline::Cluster&, Remote& remote) {
        const auto& given = options.remote;
        const auto& cluster = remote.scope().cluster;
        const auto change = describe_maintenance(kind, patterns, remote, options);
        if (!change) return report_fatal(change.failure().message, environment);

        // The command continues if one of the hosts that it does not change is unreachable.
        auto others = remote.scope().hosts;
        const auto* restarted = cluster.find_service(given.service);
        std::erase_if(others, [&](const auto& host) {
          return change->hosts.contains(host) || (restarted != nullptr && restarted->runs_on(host));
        });
        const bool has_limit_option = Maintenance::is_of_services(kind) || kind == Maintenance::Kind::reboot;
        auto identities = remote.identify(others, has_limit_option);
        if (!identities) return Remote::exit_status(false);

        const auto confirm = [&] {
          return kind != Maintenance::Kind::reboot || given.yes ||
                 remote.confirm("Reboot these hosts, one at a time?");
        };
        const deploy::Request request{.identities = std::move(*identities),
                                      .is_dry_run = options.dry_run,
                                      .confirm = confirm,
                                      .entry = history_entry(project, options, environment),
                                      .maintenance = *change,
                                      .elapsed_seconds = remote.elapsed_seconds};
        return Remote::exit_status(deploy::deploy(remote.hosts(), request, remote.emit));
      });
}

}  // namespace

Result<Maintenance> describe_maintenance(Maintenance::Kind kind, const std::vector<std::string>& patterns,
                                         const Remote& remote, const Options& options) {
  const auto& given = options.remote;
  if (const auto known =
          check_workload_names(remote.scope().cluster, deploy::concat({given.only, given.tolerated}));
      !known) {
    return known.failure();
  }
  const auto targets =
      Maintenance::is_of_services(kind)
          ? deploy::Names{}
          : find_targets(remote, patterns, kind == Maintenance::Kind::reboot ? "--limit" : "HOST");
  if (!targets) return targets.failure();
  if (!std::ranges::includes(remote.scope().hosts, *targets)) {
    return Failure{"`--limit` leaves out one of the named hosts"};
  }
  return Maintenance{kind,          *targets,      {given.tolerated.begin(), given.tolerated.end()},
                     given.upgrade, own_machine(), given.only_outdated};
}

int run_restart(const Options& options, Environment& environment) {
  auto restart = options;
  restart.remote.only = {options.remote.service};
  restart.remote.restart_id = platform::random_hex(16);
  return maintain(Maintenance::Kind::restart, {}, restart, environment);
}

int run_stop(const Options& options, Environment& environment) {
  auto stop = options;
  stop.remote.only = {options.remote.service};
  return maintain(Maintenance::Kind::stop, {}, stop, environment);
}

int run_start(const Options& options, Environment& environment) {
  auto start = options;
  start.remote.only = {options.remote.service};
  start.remote.started_services = {options.remote.service};
  return maintain(Maintenance::Kind::start, {}, start, environment);
}

int run_drain(const Options& options, Environment& environment) {
  return maintain(Maintenance::Kind::drain, split(options.remote.host, ","), options, environment);
}

int run_undrain(const Options& options, Environment& environment) {
  return maintain(Maintenance::Kind::undrain, split(options.remote.host, ","), options, environment);
}

int run_reboot(const Options& options, Environment& environment) {
  if (const auto status = require_confirmable(options); !status) {
    return report_fatal(status.failure().message, environment);
  }
  // --limit selects the hosts to reboot. The scope keeps all hosts, because their health and proxies matter.
  auto unlimited = options;
  unlimited.remote.hosts.clear();
  return maintain(Maintenance::Kind::reboot, options.remote.hosts, unlimited, environment);
}

}  // namespace herdc::cli
