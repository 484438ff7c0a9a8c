#include <fmt/format.h>

#include "compiler/cli/commands.h"
#include "compiler/cli/remote.h"
#include "compiler/model/topology/launchers.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"

/// `herdc run`: runs a deployed job on demand.
namespace herdc::cli {
namespace {

/// Returns the hosts that can start the job `name`: its own, or those of its scheduler's launcher.
Result<std::vector<std::string>> hosts_of_job(const model::Model& model, const std::string& name) {
  std::vector<std::string> jobs;
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    if (!model.jobs.contains(id)) continue;
    if (model[id].name == name) return std::vector{model.hosts[model.hosts_of(id).front()].name};
    jobs.push_back(model[id].name);
  }
  for (const auto& launcher : topology::launchers_of(model))
    for (const auto id : launcher.workloads) {
      if (model[id].kind != schema::BlockType::job) continue;
      if (model[id].name == name) return launcher.hosts;
      jobs.push_back(model[id].name);
    }
  return Failure{
      fmt::format("unknown job `{}`; {}", name,
                  jobs.empty() ? "the cluster has none" : suggest(name, jobs, "the jobs are").text)};
}

}  // namespace

int run_job(const Options& options, Environment& environment) {
  return with_ansible_cluster(options, environment, [&](const Project& project, pipeline::Cluster& cluster) {
    const auto& job = options.remote.service;
    const auto hosts = hosts_of_job(cluster.model, job);
    if (!hosts) return report_fatal(hosts.failure().message, environment);
    Playbook playbook{"run.yml", {{"herd_job", untemplated(job)}}, {}};
    if (!hosts->empty()) playbook.arguments = {"--limit=" + join(*hosts, ",")};
    return run_playbook(std::move(playbook), project, cluster, options, environment);
  });
}

}  // namespace herdc::cli
