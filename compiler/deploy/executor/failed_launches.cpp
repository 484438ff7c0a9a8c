#include "compiler/deploy/executor/failed_launches.h"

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
  if (const auto* launch = step.as<Launch>()) {
    const auto& launcher = *launch->launcher;
    if (launchers_.contains(launcher.name)) return true;  // a launch is never repeated
    const auto needs_broken = [&](const auto& workload) { return has_broken(workload.second.after); };
    if (std::ranges::none_of(launcher.workloads, needs_broken)) return false;
    add(launcher, {});
    return true;
  }

  const auto* update = step.as<UpdateService>();
  if (update == nullptr || !update->service->is_proxy) return true;
  return std::ranges::any_of(scope_.cluster.backends, [&](const auto& backend) {
    return backend.first.first == update->service->name && has_broken(backend.second);
  });
}

}  // namespace herdc::deploy
