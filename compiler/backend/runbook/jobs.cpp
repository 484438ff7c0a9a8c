#include "compiler/backend/runbook/jobs.h"

#include <fmt/format.h>

#include "compiler/backend/runbook/markdown.h"
#include "compiler/model/jobs.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/units.h"
#include "compiler/support/base/text.h"

namespace herdc::runbook {
namespace {

std::string describe_trigger(model::JobView job) {
  const auto mode = model::mode_of(job);
  if (mode == model::JobMode::scheduled)
    return code(*job.schedule()) + " in " + code(job.time_zone().value_or("UTC"));
  return mode == model::JobMode::once ? "Once, during a deployment" : "On demand";
}

void add_scheduler_jobs(artifact::Lines& lines, const model::Model& model, const std::string& title) {
  const auto engine = to_lower(title);
  const auto jobs = model::all_on<model::JobView>(model, engine);
  if (jobs.empty()) return;
  artifact::Lines section(jobs.front()->span);
  section.add("").add("## Jobs on " + title).add("").add(row({"Job", "Runs"})).add(rule(2));
  for (const auto job : jobs)
    section.add(
        row({job->name, job.schedule() || engine != "chronos" ? describe_trigger(job) : "After its parents"}),
        {job->span, job.name().span(), job.schedule().span(), job.time_zone().span()});
  section.add("").add(fmt::format(
      "Once {} is running, `{}/launch.sh` deploys these jobs. With `--status` it shows their last\n"
      "results, and with `--run JOB` it starts one now.",
      title, engine));
  lines.append(section);
}

}  // namespace

void add_jobs(artifact::Lines& lines, const model::Model& model) {
  for (const auto* title : {"Chronos", "Nomad", "Kubernetes"}) add_scheduler_jobs(lines, model, title);
  std::vector<model::JobView> jobs;
  for (const auto service : model::all<model::ServiceView>(model))
    if (const auto job = model::job_of(model, service)) jobs.push_back(job);
  if (jobs.empty()) return;
  artifact::Lines section(jobs.front()->span);
  section.add("").add("## Jobs").add("").add(row({"Job", "Host", "Runs", "Timeout"})).add(rule(4));
  for (const auto job : jobs) {
    const auto& host = model.hosts[*job.on().front()];
    section.add(
        row({job->name, host.name, describe_trigger(job), job.timeout() ? to_text(*job.timeout()) : "None"}),
        {job->span, job.name().span(), job.on().span(), host.span, job.schedule().span(),
         job.time_zone().span(), job.timeout().span()});
  }
  section.add("").add(
      "On the job's host, `core/JOB.sh --status` shows the last result and the next run, `docker logs JOB` "
      "shows the\n"
      "output of the last run, and `core/JOB.sh --run` runs the job now. From the project, use `herdc "
      "status`,\n"
      "`herdc logs JOB` and `herdc run JOB`. The directory `/var/lib/herd/jobs` records which jobs have "
      "succeeded, so\n"
      "a new host without it runs them again.");
  lines.append(section);
}

}  // namespace herdc::runbook
