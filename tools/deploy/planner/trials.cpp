#include "tools/deploy/planner/trials.h"

#include <algorithm>
#include <ranges>

namespace herdc::deploy {
namespace {

/// Returns whether both steps are updates on one host, and `later` has the service of `earlier` in
/// `after_start`.
bool follows_start(const Step& later, const Step& earlier) {
  const auto* update = later.as<UpdateService>();
  return update != nullptr && earlier.is<UpdateService>() && later.host == earlier.host &&
         update->service->after_start.contains(earlier.name());
}

/// Returns whether the deployment may continue with a container that is not known to be healthy. A rolling
/// update, a gate and a proxy all rely on the health of each container in turn.
bool may_go_on_trial(const Step& step, const UpdateService& update) {
  const auto& service = *update.service;
  if (update.keeps_version || step.handover != HandoverRole::none) return false;
  if (service.job || service.is_proxy || service.is_gated || service.is_ensemble) return false;
  return !update.stops || (service.routes.empty() && (update.adopts || service.hosts.size() == 1));
}

}  // namespace

HealthWait choose_health_wait(const Plan& plan, const Step& step) {
  const auto& update = std::get<UpdateService>(step.work);
  if (!may_go_on_trial(step, update)) return HealthWait::full;
  bool has_joiner = false;
  for (const auto& other : plan.stages | std::views::join) {
    if (follows_start(step, other) && is_on_trial(other)) return HealthWait::none;
    has_joiner |= follows_start(other, step);
  }
  // An ordinary database becomes healthy within the brief wait, which also spares its clients a crash.
  if (has_joiner) return HealthWait::brief;
  return update.adopts ? HealthWait::none : HealthWait::full;
}

bool is_on_trial(const Step& step) {
  const auto* update = step.as<UpdateService>();
  return update != nullptr && update->wait == HealthWait::resumed && step.is_done;
}

bool needs_health(const Stage& stage, const Step& trial) {
  return std::ranges::any_of(stage, [&](const Step& step) {
    const auto* update = step.as<UpdateService>();
    if (update == nullptr || step.handover != HandoverRole::none) return true;
    const auto& service = *update->service;
    if (service.is_proxy && !update->is_urgent) return true;  // its update checks the routes
    return service.after.contains(trial.name()) && !service.after_start.contains(trial.name());
  });
}

bool follows_failed_trial(const Plan& plan, const Step& step) {
  const auto has_failed = [&](const Step& other) { return follows_start(step, other) && !other.is_done; };
  return step.is_done && std::ranges::any_of(plan.stages | std::views::join, has_failed);
}

}  // namespace herdc::deploy
