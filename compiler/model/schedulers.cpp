#include "compiler/model/schedulers.h"

#include <algorithm>

namespace herdc::model {

using schema::BlockType;

std::string_view engine_of(const Declaration& declaration) {
  if (declaration.kind == BlockType::kubernetes) return "kubernetes";
  const auto role = as<Workload>(declaration).provides();
  const bool schedules =
      declaration.kind == BlockType::app ? role == "chronos" : role == "marathon" || role == "nomad";
  return schedules ? std::string_view(*role) : std::string_view();
}

DeclId scheduler_of(const Declaration& declaration) {
  return AnyView(declaration.find(schema::field::job::on)).as<DeclId>().value_or({});
}

std::vector<DeclId> schedulers_of(const Declaration& declaration) {
  std::vector<DeclId> schedulers;
  for (const auto entry : as<AppView>(declaration).on()) schedulers.push_back(*entry);
  if (const auto masters = as<SlavesView>(declaration).masters()) schedulers.push_back(*masters);
  if (const auto id = scheduler_of(declaration); id.valid()) schedulers.push_back(id);
  return schedulers;
}

DeclId scheduler_on(const Model& model, const Declaration& declaration, std::string_view engine) {
  for (const auto id : schedulers_of(declaration))
    if (engine_of(model[id]) == engine) return id;
  return {};
}

bool runs_on(const Model& model, const Declaration& declaration, std::string_view engine) {
  if (scheduler_on(model, declaration, engine).valid()) return true;
  if (engine != "marathon" || (declaration.kind != BlockType::app && declaration.kind != BlockType::slaves))
    return false;
  return std::ranges::all_of(schedulers_of(declaration),
                             [&](DeclId id) { return engine_of(model[id]).empty(); });
}

std::vector<DeclId> only_on(const Model& model, std::vector<DeclId> ids, std::string_view engine) {
  std::erase_if(ids, [&](DeclId id) { return !runs_on(model, model[id], engine); });
  return ids;
}

Map host_attributes(const Model& model, SlavesView pool, HostId host) {
  Map attributes;
  for (const auto& [name, value] : pool.attributes())
    if (const auto own = value.at(host)) attributes.emplace(name, *own);
  if (const auto& row = model.hosts[host]; !row.rack.empty())
    attributes.emplace("rack", Value{row.rack, row.span});
  return attributes;
}

}  // namespace herdc::model
