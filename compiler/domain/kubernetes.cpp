#include "compiler/domain/kubernetes.h"

namespace herdc::domain {
namespace {

void add_maps(model::AnyView value, std::vector<model::MapView<model::AnyView>>& maps) {
  if (value.as_map()) maps.push_back(value.as_map());
  for (const auto item : value.as_list()) add_maps(item, maps);
  for (const auto& [key, member] : value.as_map()) add_maps(member, maps);
}

}  // namespace

std::vector<model::MapView<model::AnyView>> raw_kubernetes_maps(const model::Declaration& workload) {
  const auto app = model::as<model::AppView>(workload);
  std::vector<model::MapView<model::AnyView>> maps;
  if (const auto block = app ? app.kubernetes() : model::as<model::JobView>(workload).kubernetes())
    for (const auto& [field, value] : block->fields) add_maps(model::AnyView(value), maps);
  return maps;
}

}  // namespace herdc::domain
