#pragma once

#include "tools/deploy/planner/planner.h"

/// Decides when the health of a container is judged. One that may be healthy only once later services have
/// started is left on trial: its step counts as done, and the host keeps what a rollback needs. The step runs
/// again before the first stage that needs its health.
namespace herdc::deploy {

/// Returns how long the update `step` of `plan` waits when it runs for the first time.
HealthWait choose_health_wait(const Plan& plan, const Step& step);

/// Returns whether a step has left its container on trial.
bool is_on_trial(const Step& step);

/// Returns whether `stage` must wait until the container that `trial` has started is healthy.
bool needs_health(const Stage& stage, const Step& trial);

/// Returns whether the update `step` is done, although a service in its `after_start` has failed its trial.
bool follows_failed_trial(const Plan& plan, const Step& step);

}  // namespace herdc::deploy
