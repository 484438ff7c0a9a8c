#pragma once

#include "compiler/plan/plan.h"

namespace herdc::plan {

/// The scripts put a mark beside each directory that says whose data it is, and refuse that of others.
/// Reports services that would meet data of another name.
void check_data(const Side& before, const Side& after, DiagnosticSink& sink);

}  // namespace herdc::plan
