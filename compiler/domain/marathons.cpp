#include "compiler/domain/marathons.h"

namespace herdc::domain {

namespace field = schema::field;
using model::Declaration;
using model::DeclId;
using model::Model;

bool is_marathon(const Declaration& service) {
  const auto* provides = find_text(service, field::service::provides);
  return provides != nullptr && *provides == "marathon";
}

std::vector<DeclId> marathons_of(const Model& model) {
  std::vector<DeclId> found;
  for (const auto id : model.of_kind(schema::BlockType::service))
    if (is_marathon(model[id])) found.push_back(id);
  return found;
}

DeclId marathon_of(const Model& model, const std::vector<DeclId>& all, DeclId app) {
  const auto* on = model[app].find(field::app::on);
  if (on != nullptr) return *on->get<DeclId>();
  return all.size() == 1 ? all.front() : DeclId{};
}

}  // namespace herdc::domain
