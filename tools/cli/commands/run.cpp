#include <fmt/format.h>

#include "compiler/support/base/spelling.h"
#include "tools/cli/commands.h"
#include "tools/cli/remote.h"
#include "tools/deploy/executor/queries.h"

/// `herdc run`: runs a deployed job on demand.
namespace herdc::cli {
namespace {

std::vector<std::string> job_names(const deploy::Deployment& cluster) {
  std::vector<std::string> jobs;
  for (const auto& service : cluster.services) {
    if (service.job) jobs.push_back(service.name);
  }
  for (const auto& launcher : cluster.launchers) {
    for (const auto& [name, workload] : launcher.workloads) {
      if (workload.is_job) jobs.push_back(name);
    }
  }
  return jobs;
}

std::string_view describe_failure(const deploy::Answer& answer) {
  if (answer.is_lost()) return "has no known result";
  if (answer.is_waiting()) return "has not finished yet";
  return answer.status == 1 ? "failed" : "did not start";
}

}  // namespace

int run_job(const Options& options, Environment& environment) {
  return with_deployed_builds(
      options, environment, [&](const Project& project, pipeline::Cluster&, Remote& remote) {
        const auto& job = options.remote.service;
        if (const auto jobs = job_names(remote.scope().cluster); std::ranges::count(jobs, job) == 0) {
          return report_fatal(
              fmt::format("unknown job `{}`; {}", job,
                          jobs.empty() ? "the cluster has none" : suggest(job, jobs, "the jobs are").text),
              environment);
        }
        const auto hosts = remote.hosts();
        const auto* service = remote.scope().cluster.find_service(job);
        const auto host = service == nullptr ? "" : service->hosts.front();
        const auto entry = history_entry(project, options, environment);
        if (!options.dry_run) {
          remote.emit(Event::phase(
              "Running the job. It continues if you interrupt this command; `herdc logs --follow` shows "
              "its progress."));
          deploy::append_entry(hosts, host, entry, remote.emit);
        }
        const auto answer = deploy::run_deployed_job(
            hosts, {.name = job, .arguments = options.remote.arguments, .is_dry_run = options.dry_run});
        if (!options.dry_run) {
          deploy::append_entry(hosts, host, deploy::end_entry(entry, answer.ok()), remote.emit);
        }
        if (answer.ok()) {
          remote.emit(Event::output(answer.log).about(job));
        } else {
          remote.emit(
              Event::error(fmt::format("job {} {}", job, describe_failure(answer)), {answer.reason()}));
        }
        return Remote::exit_status(answer.ok());
      });
}

}  // namespace herdc::cli
