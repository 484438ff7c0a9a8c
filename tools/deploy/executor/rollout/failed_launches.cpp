#include "tools/deploy/executor/rollout/failed_launches.h"

#include <algorithm>

namespace herdc::deploy {

void FailedLaunches::add(const Deployment::Launcher& launcher, const HostReport& report) {
  launchers_.insert(launcher.name);
  const auto finished = report.workloads_on(launcher.name);
  for (const auto& name : scope_.workloads_of(launcher)) {
    if (std::ranges::count(finished, name, &Report::resource) == 0) broken_.insert(name);
  }
}

bool FailedLaunches::has_broken(const Names& names) const {
  return std::ranges::any_of(names, [&](const auto& name) { return broken_.contains(name); });
}

bool FailedLaunches::skip(const Step& step) {
  if (!any()) return false;
  const auto* launch = step.as<Launch>();
  if (launch != nullptr && launchers_.contains(step.name())) return true;  // a launch is never repeated
  if (!is_held_up(step)) return false;
  if (launch != nullptr) add(*launch->launcher, {});
  has_skipped_party_ |= launch == nullptr && step.handover != HandoverRole::none;
  return true;
}

bool FailedLaunches::is_held_up(const Step& step) const {
  if (step.handover == HandoverRole::provisional) return true;
  if (has_skipped_party_ && (step.is<Launch>() || step.handover == HandoverRole::party)) return true;
  if (const auto* launch = step.as<Launch>()) {
    const auto needs_broken = [&](const auto& workload) { return has_broken(workload.second.after); };
    return std::ranges::any_of(launch->launcher->workloads, needs_broken);
  }

  const auto* update = step.as<UpdateService>();
  if (update == nullptr || !update->service->is_proxy) return true;
  return std::ranges::any_of(scope_.cluster.backends, [&](const auto& backend) {
    return backend.first.first == update->service->name && has_broken(backend.second);
  });
}

}  // namespace herdc::deploy
