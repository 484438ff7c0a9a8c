#pragma once

#include "compiler/plan/plan.h"

namespace herdc::plan {

/// Ensembles and Mesos masters of which too few stay: new ones learn from those what there was.
void check_quorum(const Side& before, const Side& after, DiagnosticSink& sink);

}  // namespace herdc::plan
