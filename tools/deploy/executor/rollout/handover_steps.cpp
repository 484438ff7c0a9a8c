// The steps that pass a route, a port or a volume from one service to another, and their undoing. See
// planner/routes/handovers.h.

#include <fmt/format.h>

#include <ranges>

#include "compiler/support/base/assert.h"
#include "tools/deploy/executor/rollout/steps.h"

namespace herdc::deploy {
namespace {

Answer undo_update(const UpdateService& update, const HostClient& host, const Rollout& rollout) {
  const auto& service = *update.service;
  if (!update.was_running) return host.withdraw(service);
  if (auto answer = host.revert(service); !answer.ok()) return answer;
  rollout.traffic.restore_routes(service, host.name());
  return service.is_proxy ? host.await_reload(service.name) : Answer::success();
}

/// Returns whether the host is in the state that it had before the step.
bool undo(Step& step, Rollout& rollout) {
  const HostClient host(rollout.hosts, step.host);
  const Overloaded inverse{
      [&](const UpdateService& update) { return undo_update(update, host, rollout); },
      [&](const StopService& stop) {
        return stop.was_running ? host.start_stopped(stop.name) : Answer::success();
      },
      [&](const HoldRoutes& hold) { return hold.is_first ? host.end_holds(hold.proxy) : Answer::success(); },
      [&](const ConfirmRoutes& confirmation) {
        return host.hold(confirmation.proxy->name, confirmation.held);
      },
      [](const auto&) -> Answer { HERDC_UNREACHABLE("`steps_to_undo` returns no other work"); }};
  rollout.progress.tell(step, Event::progress("rolling back"));
  if (const auto answer = std::visit(inverse, step.work); !answer.ok()) {
    rollout.progress.fail(step.host, fmt::format("{}: {} was not undone", step.name(), step.action), answer);
    return false;
  }
  step.is_done = false;
  rollout.progress.tell(step,
                        Event::done(step.is<UpdateService>() ? "rolled back" : "undone: " + step.action));
  return true;
}

}  // namespace

Outcome run(const StopService& stop, const Attempt& attempt) {
  return Outcome::repeating_if_waiting(attempt.host.stop_service(stop.name));
}

Outcome run(const HoldRoutes& hold, const Attempt& attempt) {
  return Outcome::of(attempt.host.hold(hold.proxy, hold.patterns));
}

Outcome run(const ConfirmRoutes& confirmation, const Attempt& attempt) {
  const auto& proxy = confirmation.proxy->name;
  auto answer = attempt.rollout.routes.confirm(proxy, attempt.step.host, confirmation.backends);
  if (answer.ok() && !confirmation.held.empty()) answer = attempt.host.end_holds(proxy);
  return Outcome::of(answer.ok() ? attempt.host.await_reload(proxy) : answer);
}

void undo_handovers(Rollout& rollout, const Names& broken) {
  // A step that may still be running could take effect after its undoing.
  if (was_interrupted() || !rollout.progress.abandoned_hosts().empty()) return;
  const auto batches = steps_to_undo(rollout.plan, broken);
  if (!batches.empty()) rollout.emit(Event::phase("Undo the handover"));
  for (const auto& batch : batches) {
    bool is_undone = true;
    for (auto* step : batch | std::views::reverse) is_undone &= !was_interrupted() && undo(*step, rollout);
    if (!is_undone) return;  // the earlier steps keep the remaining ones safe
  }
}

void note_held_routes(Rollout& rollout) {
  std::set<std::pair<std::string, std::string>> holding;  // a host and a proxy
  for (const auto& step : rollout.plan.stages | std::views::join) {
    if (step.is_done && step.is<HoldRoutes>()) holding.emplace(step.host, step.name());
    if (step.is_done && step.is<ConfirmRoutes, RemoveService>()) holding.erase({step.host, step.name()});
  }
  for (const auto& [host, proxy] : holding) {
    rollout.progress.note(
        host,
        fmt::format("proxy {} answers the routes that are moving with 503 until you deploy again", proxy));
  }
}

}  // namespace herdc::deploy
