#include "compiler/model/schedulers.h"

#include <algorithm>

namespace herdc::model {

using schema::BlockType;

std::string_view engine_of(const Declaration& declaration) {
  const auto role = as<Workload>(declaration).provides();
  for (const auto& engine : schema::engines) {
    if (engine.scheduler == declaration.kind &&
        (role == engine.name || schema::info(declaration.kind).name == engine.name)) {
      return engine.name;
    }
  }
  return "";
}

DeclId scheduler_of(const Declaration& declaration) {
  return AnyView(declaration.find(schema::field::job::on)).as<DeclId>().value_or({});
}

std::vector<DeclId> schedulers_of(const Declaration& declaration) {
  std::vector<DeclId> schedulers;
  if (declaration.kind == BlockType::app) {
    if (const auto on = AppView(declaration).on()) schedulers = on.to_vector();
  } else if (const auto masters = as<SlavesView>(declaration).masters()) {
    schedulers.push_back(*masters);
  } else if (const auto id = scheduler_of(declaration); id.valid()) {
    schedulers.push_back(id);
  }
  return schedulers;
}

DeclId scheduler_on(const Model& model, const Declaration& declaration, std::string_view engine) {
  for (const auto id : schedulers_of(declaration)) {
    if (engine_of(model[id]) == engine) return id;
  }
  return {};
}

bool runs_on(const Model& model, const Declaration& declaration, std::string_view engine) {
  bool has_engine = false;
  for (const auto id : schedulers_of(declaration)) {
    const auto own = engine_of(model[id]);
    if (own == engine) return true;
    has_engine |= !own.empty();
  }
  return !has_engine && engine == schema::default_engine &&
         (declaration.kind == BlockType::app || declaration.kind == BlockType::slaves);
}

const schema::EngineTraits* engine_with(const Model& model, const Declaration& declaration,
                                        bool schema::EngineTraits::* trait, bool value) {
  const auto found = std::ranges::find_if(schema::engines, [&](const auto& engine) {
    return engine.*trait == value && runs_on(model, declaration, engine.name);
  });
  return found == schema::engines.end() ? nullptr : &*found;
}

std::vector<DeclId> only_on(const Model& model, std::vector<DeclId> ids, std::string_view engine) {
  std::erase_if(ids, [&](DeclId id) { return !runs_on(model, model[id], engine); });
  return ids;
}

Map host_attributes(const Model& model, SlavesView pool, HostId host) {
  Map attributes;
  for (const auto& [name, value] : pool.attributes()) {
    if (const auto own = value.at(host)) attributes.emplace(name, *own);
  }
  if (const auto& row = model.hosts[host]; !row.rack.empty()) {
    attributes.emplace("rack", Value{row.rack, row.span});
  }
  return attributes;
}

}  // namespace herdc::model
