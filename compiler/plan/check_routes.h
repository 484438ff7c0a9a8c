#pragma once

#include "compiler/plan/plan.h"

namespace herdc::plan {

/// Reports each route that moves to another port of the same app when neither version of the app has both
/// ports. The proxy finds ports by name, so no deployment order keeps such a route available.
void check_routes(const Side& before, const Side& after, DiagnosticSink& sink);

}  // namespace herdc::plan
