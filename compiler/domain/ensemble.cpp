#include "compiler/domain/ensemble.h"

#include <algorithm>

#include "compiler/model/images.h"

namespace herdc::domain {

std::optional<Ensemble> ensemble_of(const model::Model& model, const model::Declaration& service) {
  namespace field = schema::field;
  if (service.kind != schema::BlockType::service) return std::nullopt;
  const auto* declared = model::record(service, field::service::ensemble);
  for (const auto* image : model::with_bases(model, service.find(field::service::image)))
    if (declared == nullptr) declared = model::record(*image, field::image::ensemble);
  if (declared == nullptr) return std::nullopt;

  const auto string_of = [&](schema::FieldId id) {
    const auto* value = declared->find(id);
    return value == nullptr ? std::string() : *value->get<std::string>();
  };
  Ensemble ensemble;
  ensemble.id_env = string_of(field::ensemble::id_env);
  ensemble.peers_env = string_of(field::ensemble::peers_env);
  ensemble.quorum_env = string_of(field::ensemble::quorum_env);
  ensemble.data_dir = string_of(field::ensemble::data_dir);
  if (const auto* ports = declared->find(field::ensemble::peer_ports))
    for (const auto& [name, number] : *ports->get<model::Map>())
      ensemble.peer_ports.emplace_back(name, *number.get<std::int64_t>());
  std::ranges::stable_sort(ensemble.peer_ports, {}, [](const auto& port) { return port.second; });
  if (const auto* ports = declared->find(field::ensemble::fixed_ports))
    for (const auto& name : *ports->get<model::List>())
      ensemble.fixed_ports.push_back(*name.get<std::string>());
  const auto* update = model::record(service, field::service::roll);
  ensemble.has_gate = update != nullptr;
  ensemble.changes_members_live = update != nullptr && update->find(field::roll::members) != nullptr;
  return ensemble;
}

}  // namespace herdc::domain
