#include "tools/deploy/planner/steps.h"

#include <algorithm>

namespace herdc::deploy {

bool DataMove::is_restore() const {
  return std::ranges::any_of(volumes, [](const Volume& volume) { return volume.restorer != nullptr; });
}

bool DataMove::has_old_copy() const {
  return std::ranges::any_of(volumes, [](const Volume& volume) { return !volume.old_storage.empty(); });
}

Names DataMove::frozen_storage() const {
  Names storage;
  for (const auto& volume : volumes) {
    storage.insert(volume.old_storage.empty() ? volume.storage : volume.old_storage);
  }
  return storage;
}

std::string Step::name() const {
  if (const auto* scheduler = launcher()) return scheduler->name;
  return std::visit(Overloaded{[](const UpdateService& update) { return update.service->name; },
                               [](const AwaitService& wait) { return wait.service->name; },
                               [](const KeepStopped& stop) { return stop.service->name; },
                               [](const ChangeMembers& change) { return change.service->name; },
                               [](const RemoveService& removal) { return removal.name; },
                               [](const ExcludeHosts& exclusion) { return exclusion.proxy->name; },
                               [](const GiveLogin& login) { return login.proxy->name; },
                               [](const StopService& stop) { return stop.name; },
                               [](const HoldRoutes& hold) { return hold.proxy; },
                               [](const ConfirmRoutes& confirmation) { return confirmation.proxy->name; },
                               [](const PrepareMove& one) { return one.move.volumes.front().service->name; },
                               [](const SwitchData& one) { return one.move.volumes.front().service->name; },
                               [](const FenceData& fence) { return fence.service; },
                               [](const ProvisionAgent& agent) { return agent.pool; },
                               [](const PruneAgent& agent) { return agent.pool; },
                               [](const auto&) { return std::string(); }},
                    work);
}

const Deployment::Launcher* Step::launcher() const {
  const auto launcher_of = [](const auto& some) -> const Deployment::Launcher* {
    if constexpr (requires { some.launcher; }) return some.launcher;
    return nullptr;
  };
  return std::visit(launcher_of, work);
}

const Deployment::Service* Step::stopped_service() const {
  if (const auto* update = as<UpdateService>()) return update->stops ? update->service : nullptr;
  if (const auto* removal = as<RemoveService>()) return removal->declared;
  return nullptr;
}

}  // namespace herdc::deploy
