#pragma once

#include "compiler/deploy/executor/rollout/rollout.h"

namespace herdc::deploy {

/// Runs the checks of the services and jobs that `plan` has updated, and changes nothing. Emits an error for
/// each check that fails or cannot run, and returns whether there was none.
bool check_outcomes(const Plan& plan, const Hosts& hosts, const EventSink& emit);

}  // namespace herdc::deploy
