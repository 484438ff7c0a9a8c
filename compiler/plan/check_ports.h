#pragma once

#include "compiler/plan/plan.h"

namespace herdc::plan {

/// Services that would find their port taken by a container of before.
void check_ports(const Side& before, const Side& after, DiagnosticSink& sink);

}  // namespace herdc::plan
