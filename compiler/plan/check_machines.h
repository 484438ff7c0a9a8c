#pragma once

#include "compiler/plan/plan.h"

namespace herdc::plan {

/// Machines that have the address of another name: their disks are those of before.
void check_machines(const Side& before, const Side& after, DiagnosticSink& sink);

}  // namespace herdc::plan
