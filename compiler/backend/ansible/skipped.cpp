#include <algorithm>

#include "compiler/backend/ansible/documents.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/launchers.h"
#include "compiler/model/views.h"

namespace herdc::ansible {

image::MissingPins skipped_declarations(const backend::Input& input) {
  using schema::BlockType;
  const auto& model = input.model;
  auto pins = input.images.missing_pins;
  if (pins.empty()) return pins;
  const auto inherit = [&](model::DeclId id, model::DeclId needed) {
    if (const auto found = pins.find(needed); found != pins.end())
      pins[id].insert(found->second.begin(), found->second.end());
  };
  std::multimap<model::DeclId, model::DeclId> needs;
  for (const auto& edge : model.edges)
    if (edge.kind == model::EdgeKind::starts) needs.emplace(edge.from, edge.to);
  const auto inherit_from_needs = [&](model::DeclId id) {
    for (auto [need, end] = needs.equal_range(id); need != end; ++need) inherit(id, need->second);
  };

  for (const auto id : input.graph.start_order) inherit_from_needs(id);
  const auto pools = model.of_kind(BlockType::slaves);
  for (const auto id : pools) inherit(id, *model::SlavesView(model[id]).masters());
  // An app or a job needs its scheduler, and one of the pools if the scheduler has any.
  for (const auto& launcher : topology::launchers_of(model)) {
    auto own_pools = pools;
    std::erase_if(own_pools, [&](auto pool) {
      return launcher.engine == "marathon" ? !model::runs_on(model, model[pool], launcher.engine)
                                           : *model::SlavesView(model[pool]).masters() != launcher.scheduler;
    });
    if (!std::ranges::all_of(own_pools, [&](auto pool) { return pins.contains(pool); })) own_pools.clear();
    for (const auto id : launcher.workloads) {
      needs.emplace(id, launcher.scheduler);
      for (const auto pool : own_pools) needs.emplace(id, pool);
    }
  }
  for (const auto id : input.graph.launch_order) inherit_from_needs(id);
  for (const auto id : model.of_kind(BlockType::job)) inherit_from_needs(id);
  std::erase_if(pins, [&](const auto& entry) {
    return model[entry.first].kind == BlockType::image || model[entry.first].kind == BlockType::base;
  });
  return pins;
}

}  // namespace herdc::ansible
