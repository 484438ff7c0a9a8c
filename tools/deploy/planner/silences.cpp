#include "tools/deploy/planner/silences.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

namespace herdc::deploy {

Names disturbed_by(const Plan& plan, const Scope& scope) {
  Names subjects, workloads;
  for (const auto& step : plan.stages | std::views::join) {
    if (step.is<Reboot, Reinstall, Retire>()) {
      subjects.insert(step.host);
    } else if (step.is<MarkHost>()) {
      for (const auto* service : scope.services_on(step.host)) workloads.insert(service->name);
    } else if (const auto* restart = std::get_if<RestartApp>(&step.work)) {
      workloads.insert(restart->app);
    } else if (const auto* launcher = step.launcher()) {
      std::ranges::copy(scope.workloads_of(*launcher), std::inserter(workloads, workloads.end()));
    } else if (const auto name = step.name(); !name.empty() && !step.is<ExcludeHosts>()) {
      subjects.insert(fmt::format("{}/{}", step.host, name));
      workloads.insert(name);
    }
  }

  for (const auto& [route, targets] : scope.cluster.backends) {
    if (std::ranges::any_of(targets, [&](const auto& name) { return workloads.contains(name); })) {
      subjects.insert(fmt::format("/{}/{}", route.first, route.second));
    }
  }
  return subjects;
}

}  // namespace herdc::deploy
