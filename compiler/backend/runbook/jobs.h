#pragma once

#include "compiler/formats/artifact/lines.h"
#include "compiler/model/model.h"

namespace herdc::runbook {

/// Adds the table of jobs and the commands to operate them. Adds nothing if the cluster has no jobs.
void add_jobs(artifact::Lines& lines, const model::Model& model);

}  // namespace herdc::runbook
