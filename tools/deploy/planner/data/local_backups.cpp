#include "tools/deploy/planner/data/local_backups.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/model/ledger/local_backups.h"
#include "tools/deploy/planner/data/data_moves.h"

namespace herdc::deploy {

void guard_local_backups(const Names& deployed, Draft& draft) {
  const auto& next = draft.scope.cluster.ledger;
  const auto left = draft.scope.previous_locations(model::Relocation::Action::leave);
  for (const auto& [host, report] : draft.reports) {
    for (const auto* container : report.all<ContainerReport>()) {
      for (const auto& volume : container->transient) {
        const auto* mount = draft.find<MountReport>(host, volume);
        if (mount == nullptr) continue;
        const model::DataLocation old{host, mount->storage};
        const auto* departed = ledger::find_departed_mount(next, old);
        if (departed == nullptr || left.contains(old)) continue;

        // The old container stays until it is pruned, so only the first one on the new host counts.
        const auto arrives = [&](const ledger::Entry& entry) {
          return ledger::is_local_backups(entry) && entry.value == old.storage &&
                 deployed.contains(entry.workload) && draft.scope.hosts.contains(entry.host) &&
                 users_of(draft, entry.host, {old.storage}).empty();
        };
        if (std::ranges::none_of(next, arrives)) continue;
        draft.guard_data(host, {volume},
                         fmt::format("{} would run on {} without its backups, which are in {} on {}",
                                     departed->workload, departed->host, old.storage, host));
      }
    }
  }
}

}  // namespace herdc::deploy
