#include "tools/deploy/executor/rollout/move_times.h"

#include <fmt/format.h>

namespace herdc::deploy {

void MoveTimes::add(std::string line) {
  const std::lock_guard lock(mutex_);
  lines_.push_back(std::move(line));
}

void MoveTimes::begin_downtime(const DataMove& move, Clock::time_point start) {
  const std::lock_guard lock(mutex_);
  for (const auto* service : move.services) {
    if (!service->job) downtimes_.push_back({service, move.to, start});
  }
}

void MoveTimes::note_done(const Step& step) {
  const auto* update = step.as<UpdateService>();
  if (update == nullptr || update->service->job) return;
  const std::lock_guard lock(mutex_);
  for (auto& downtime : downtimes_) {
    if (downtime.end) {
      downtime.last_update = Clock::now();
    } else if (downtime.service == update->service && downtime.host == step.host) {
      downtime.end = Clock::now();
    }
  }
}

Words MoveTimes::summary() {
  const std::lock_guard lock(mutex_);
  auto lines = lines_;
  for (const auto& [service, host, start, end, last_update] : downtimes_) {
    if (!end) continue;
    lines.push_back(fmt::format("{} was down for {}", service->name, format_seconds(start, *end)));
    if (last_update) {
      lines.back() +=
          fmt::format(", and all clients and routes followed within {}", format_seconds(*end, *last_update));
    }
  }
  return lines;
}

std::string format_seconds(MoveTimes::Clock::time_point start, MoveTimes::Clock::time_point end) {
  return fmt::format("{:.1f} s", std::chrono::duration<double>(end - start).count());
}

}  // namespace herdc::deploy
