#include "tools/deploy/executor/rollout/updates.h"

#include <fmt/format.h>

#include <ranges>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/assert.h"
#include "tools/deploy/executor/waits/wait.h"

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

  const auto watch = update_of(step).service->watch_seconds;
  const auto remaining = watch - std::clamp<std::int64_t>(container.uptime_seconds, 0, watch);
  watched_until_ = std::max(watched_until_, Clock::now() + std::chrono::seconds(remaining));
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

void Updates::watch(const std::function<void()>& on_serving) const {
  using namespace std::chrono;
  const auto remaining = [&] { return ceil<milliseconds>(watched_until_ - Clock::now()); };
  const auto is_watching = [&] { return remaining() > 0ms && !was_interrupted(); };
  if (!is_watching()) return;

  const Wait wait(progress_.emit, "", "waiting to see that the new containers keep running");
  while (is_watching() && !routes_.are_serving()) platform::pause(500ms);
  if (!is_watching()) return;
  on_serving();
  progress_.emit(Event::summary(fmt::format("Watching the new containers for {} s, in case one crashes.",
                                            ceil<seconds>(remaining()).count())));
  platform::pause(remaining());
}

void Updates::recheck_all(const Examiner& examine) const {
  if (!was_interrupted()) recheck(updates_, examine);
}

void Updates::recheck(const std::vector<Update>& updates, const Examiner& examine) const {
  std::map<std::string, std::vector<Update>> by_host;
  for (const auto& update : updates) by_host[update.step->host].push_back(update);
  const std::vector groups(by_host.begin(), by_host.end());
  platform::for_each_concurrently(groups.size(), hosts_.settings.parallel, [&](std::size_t i) {
    recheck_host(groups[i].first, groups[i].second, examine);
  });
}

void Updates::recheck_host(const std::string& host, const std::vector<Update>& updates,
                           const Examiner& examine) const {
  const HostClient client(hosts_, host);
  // A probe queries Docker once for all services, but costs more than one script and runs only new ones.
  const auto keeps_version = [](const Update& update) { return update.work->keeps_version; };
  if ((updates.size() == 1 && !examine) || std::ranges::any_of(updates, keeps_version)) {
    for (const auto& update : updates) {
      const auto answer = client.service_status(script_of(*update.work));
      require_stable(update, answer.service ? &*answer.service : nullptr, answer);
    }
    return;
  }

  Names services;
  for (const auto& update : updates) services.insert(update.work->service->name);
  const auto answer = examine ? examine(host) : client.probe_services(services);
  if (!answer.ok()) return progress_.fail(host, "cannot check the updated services again", answer);
  for (const auto& update : updates) {
    require_stable(update, answer.report.find<ServiceReport>(update.work->service->name), answer);
  }
}

void Updates::require_stable(const Update& update, const ServiceReport* container,
                             const Answer& answer) const {
  const auto& host = update.step->host;
  const auto& service = *update.work->service;
  if (container == nullptr || !container->error.empty()) {
    return progress_.fail(host, "cannot check " + service.name + " again", answer);
  }

  if (container->health == "completed") return;
  // A member of an ensemble is unhealthy during an election, and its gate waits for that.
  const bool is_unhealthy = container->health == "unhealthy" && !service.is_gated;
  if (container->running && !is_unhealthy && container->restart_count == update.restart_count) return;
  progress_.fail(
      host, artifact::advice(
                "{0} {1} after its update; see `herdc logs {0}`, and deploy a fix or the previous commit",
                service.name, is_unhealthy ? "became unhealthy" : "has crashed"));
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

Names Updates::roll_back_unreachable() const {
  if (was_interrupted()) return {};
  const auto is_replaced = [](const Update& update) { return update.step->is_done && update.work->stops; };
  std::set<const Deployment::Service*> replaced;
  for (const auto& update : updates_ | std::views::filter(is_replaced)) replaced.insert(update.work->service);

  const auto unreachable = routes_.unreachable(replaced);
  Names parties;
  for (const auto& update : updates_ | std::views::reverse) {
    if (!is_replaced(update) || !unreachable.contains(update.work->service) || was_interrupted()) continue;
    if (update.step->handover == HandoverRole::none) {
      roll_back(*update.step);
    } else {
      parties.insert(update.step->name());
    }
  }
  return parties;
}

}  // namespace herdc::deploy
