#pragma once

#include <vector>

#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::checks {

/// Reports each further service with `alerts`. Returns the services of those, which are invalid.
std::vector<model::DeclId> validate_alerts(const model::Model& model, DiagnosticSink& sink);

/// Reports the first failure of one host or rack that affects a workload, and leaves nothing to report it.
void check_unreported_failures(const model::Model& model, DiagnosticSink& sink);

}  // namespace herdc::checks
