#pragma once

#include <string>
#include <vector>

#include "compiler/backend/api/changes.h"
#include "compiler/formats/artifact/lines.h"
#include "compiler/model/jobs.h"
#include "compiler/support/base/cron.h"

/// What jobs need in addition to their container. See runtime/job/.
namespace herdc::docker {

/// Returns the `OnCalendar` values that together select the times of `schedule` in `time_zone`.
/// Source: systemd 252, systemd.time(7).
std::vector<std::string> on_calendar(const CronSchedule& schedule, const std::string& time_zone);

/// Renders the variables of a job's script that a service's script lacks.
artifact::Lines job_settings(const model::Model& model, model::DeclId id, const image::Contexts& images);

/// Converts the resource of a job's container to that of the job, for `herdc plan`.
backend::Resource job_resource(backend::Resource container, model::JobView job,
                               const image::Contexts& images);

/// Changes the action of a resource change to `run` if the deployment runs its job.
void complete_job_change(const backend::Transition& transition, backend::ResourceChange& planned);

}  // namespace herdc::docker
