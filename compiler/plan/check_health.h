#pragma once

#include "compiler/plan/plan.h"

namespace herdc::plan {

/// Health checks that go on asking at a port which their service had.
void check_health(const Side& before, const Side& after, DiagnosticSink& sink);

}  // namespace herdc::plan
