#include <fmt/format.h>

#include "compiler/base/spelling.h"
#include "compiler/cli/commands.h"
#include "compiler/cli/remote.h"

/// `herdc run`: runs a deployed job on demand.
namespace herdc::cli {
namespace {

/// Returns the name of the host of the job `name`.
Result<std::string> host_of_job(const model::Model& model, const std::string& name) {
  std::vector<std::string> jobs;
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    if (!model.jobs.contains(id)) continue;
    if (model[id].name == name) return model.hosts[model.hosts_of(id).front()].name;
    jobs.push_back(model[id].name);
  }
  for (const auto id : model.of_kind(schema::BlockType::job))
    if (model[id].name == name)
      return Failure{fmt::format("`{0}` runs on Chronos; start it with `chronos/launch.sh --run {0}`", name)};
  return Failure{
      fmt::format("unknown job `{}`; {}", name,
                  jobs.empty() ? "the cluster has none" : suggest(name, jobs, "the jobs are").text)};
}

}  // namespace

int run_job(const Options& options, Environment& environment) {
  return with_ansible_cluster(options, environment, [&](const Project& project, pipeline::Cluster& cluster) {
    const auto& job = options.remote.service;
    const auto host = host_of_job(cluster.model, job);
    if (!host) return report_fatal(host.failure().message, environment);
    return run_playbook({"run.yml", {{"herd_job", untemplated(job)}}, {"--limit=" + *host}}, project, cluster,
                        options, environment);
  });
}

}  // namespace herdc::cli
