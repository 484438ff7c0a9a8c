#pragma once

#include "compiler/plan/plan.h"

namespace herdc::plan {

/// What means a port of an app by its place among the others, and would get another one.
void check_app_ports(const Side& after, const std::vector<Step>& steps, DiagnosticSink& sink);

}  // namespace herdc::plan
