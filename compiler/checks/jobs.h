#pragma once

#include <vector>

#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::checks {

/// Reports errors in the hosts, schedules, timeouts and order of jobs. Returns the jobs that are invalid.
std::vector<model::DeclId> validate_jobs(const model::Model& model, DiagnosticSink& sink);

}  // namespace herdc::checks
