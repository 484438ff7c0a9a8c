#include "compiler/deploy/executor/updates.h"

#include <fmt/format.h>

#include <ranges>

#include "compiler/support/base/assert.h"

namespace herdc::deploy {

const UpdateService& update_of(const Step& step) {
  const auto* update = step.as<UpdateService>();
  HERDC_ASSERT(update != nullptr, "the step must be an update");
  return *update;
}

HostClient::Script script_of(const UpdateService& update) {
  return {.service = *update.service, .is_deployed = update.keeps_version};
}

void Updates::add(Step& step, const ServiceReport& container) {
  const std::lock_guard lock(mutex_);
  updates_.push_back({&step, &update_of(step), container.restart_count});
}

void Updates::recheck_before(const Batch& batch) {
  const auto name = batch.front()->name();
  std::vector<Update> selected;
  for (std::size_t i = 0; i < updates_.size(); ++i) {
    if (updates_[i].work->service->name == name && (selected.empty() || i >= rechecked_)) {
      selected.push_back(updates_[i]);
    }
  }
  rechecked_ = updates_.size();
  recheck(selected);
}

void Updates::recheck_all() const {
  recheck(updates_);
}

void Updates::recheck(const std::vector<Update>& updates) const {
  platform::for_each_concurrently(updates.size(), hosts_.settings.parallel, [&](std::size_t i) {
    const auto& host = updates[i].step->host;
    const auto& service = *updates[i].work->service;
    const auto answer = HostClient(hosts_, host).service_status(script_of(*updates[i].work));
    const auto& container = answer.service;
    if (!container) return progress_.fail(host, "cannot check " + service.name + " again", answer);

    // A member of an ensemble is unhealthy during an election, and its gate waits for that.
    const bool is_unhealthy = container->health == "unhealthy" && !service.is_gated;
    if (container->running && !is_unhealthy && container->restart_count == updates[i].restart_count) return;
    progress_.fail(
        host,
        fmt::format("{0} {1} after its update; see `herdc logs {0}`, and deploy a fix or the previous commit",
                    service.name, is_unhealthy ? "became unhealthy" : "has crashed"));
  });
}

void Updates::roll_back(Step& step) const {
  HERDC_ASSERT(step.is_done, "only a finished update has a previous version");
  const auto& update = update_of(step);
  if (update.keeps_version) return;
  const auto& service = *update.service;
  progress_.tell(step, Event::progress("rolling back"));
  if (const auto answer = HostClient(hosts_, step.host).revert(service); !answer.ok()) {
    return progress_.fail(step.host,
                          service.name + " was not rolled back; deploy a fix or the previous commit", answer);
  }
  traffic_.restore_routes(service, step.host);
  step.is_done = false;
  progress_.tell(step, Event::done("rolled back"));
}

void Updates::roll_back_unreachable() const {
  if (was_interrupted()) return;
  const auto is_replaced = [](const Update& update) { return update.step->is_done && update.work->stops; };
  std::set<const Deployment::Service*> replaced;
  for (const auto& update : updates_ | std::views::filter(is_replaced)) replaced.insert(update.work->service);

  const auto unreachable = routes_.unreachable(replaced);
  for (const auto& update : updates_ | std::views::reverse) {
    if (is_replaced(update) && unreachable.contains(update.work->service) && !was_interrupted()) {
      roll_back(*update.step);
    }
  }
}

}  // namespace herdc::deploy
