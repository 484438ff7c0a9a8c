#include "tools/deploy/planner/concurrency.h"

#include <algorithm>

namespace herdc::deploy {
namespace {

using Services = std::set<const Deployment::Service*>;

/// Returns whether a step starts a service, and can affect no other container.
bool is_plain_start(const Step& step) {
  const auto* update = step.as<UpdateService>();
  if (update == nullptr || !update->is_parallel || update->is_last) return false;
  const auto& service = *update->service;
  // An adoption stops other containers, and two migrations may change the same database.
  return step.handover == HandoverRole::none && !service.adopts && !service.job && !service.is_proxy;
}

using StartOrder = Digraph<const Deployment::Service*>;

/// Returns a graph whose arcs lead from each service to those that start before it.
StartOrder start_order_of(const Deployment& cluster) {
  StartOrder::Arcs arcs;
  for (const auto& service : cluster.services) {
    for (const auto& name : service.after) {
      if (const auto* dependency = cluster.find_service(name)) arcs.emplace_back(&service, dependency);
    }
  }
  return StartOrder(arcs);
}

/// Returns whether `service` starts after one of `others`, directly or through further services.
bool waits_for_any(const Deployment::Service& service, const Services& others, const StartOrder& order) {
  const auto earlier = order.reachable_from({&service});
  return std::ranges::any_of(others, [&](const auto* other) { return earlier.contains(other); });
}

/// The first service that mounts a volume creates it, and decides its owner.
bool shares_volume(const Deployment::Service& service, const Services& others) {
  return std::ranges::any_of(others, [&](const auto* other) {
    return std::ranges::find_first_of(service.mounted_volumes, other->mounted_volumes) !=
           service.mounted_volumes.end();
  });
}

}  // namespace

std::vector<Stage> merge_independent_starts(std::vector<Stage> stages, const Deployment& cluster) {
  const auto order = start_order_of(cluster);
  std::vector<Stage> merged;
  Services starting;  // those of the last stage, if it can take further ones
  for (auto& stage : stages) {
    if (!std::ranges::all_of(stage, is_plain_start)) {
      starting.clear();
      merged.push_back(std::move(stage));
      continue;
    }

    const auto& service = *std::get<UpdateService>(stage.front().work).service;
    const bool has_room = !starting.empty() && starting.size() < max_concurrent_starts;
    if (!has_room || waits_for_any(service, starting, order) || shares_volume(service, starting)) {
      starting.clear();
      merged.emplace_back();
    }
    starting.insert(&service);
    std::ranges::move(stage, std::back_inserter(merged.back()));
  }
  return merged;
}

}  // namespace herdc::deploy
