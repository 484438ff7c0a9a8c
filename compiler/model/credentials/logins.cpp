#include "compiler/model/credentials/logins.h"

#include "compiler/model/tables.h"
#include "compiler/model/topology/engines/candidates.h"
#include "compiler/model/workloads.h"

namespace herdc::model {
namespace {

std::string registry_of_image(const Model& model, const Declaration& image) {
  if (image.kind != schema::BlockType::base) {
    return registry_host(ClusterView(model[model.cluster]).registry().value_or(""));
  }
  const auto name = name_of_base(image);
  return name ? registry_host(name->repository) : "";
}

}  // namespace

std::string registry_host(std::string_view reference) {
  return std::string(reference.substr(0, reference.find('/')));
}

Logins all_logins(const Model& model) {
  Logins logins;
  if (!model.cluster.valid()) return logins;
  for (const auto& [registry, login] : ClusterView(model[model.cluster]).login()) {
    if (login.username() && password_of(model, login)) logins.emplace(registry, login);
  }
  return logins;
}

Logins logins_of(const Model& model, DeclId id) {
  const auto declared = all_logins(model);
  Logins needed;
  if (declared.empty()) return needed;
  const auto add = [&](const Edge& edge) {
    if (edge.kind != EdgeKind::builds) return;
    if (const auto login = declared.find(registry_of_image(model, model[edge.to])); login != declared.end()) {
      needed.insert(*login);
    }
  };
  if (const auto pool = as<SlavesView>(model[id])) {
    for (const auto& edge : model.edges) {
      if (topology::serves(model, pool, model[edge.from])) add(edge);
    }
  } else {
    for (const auto* edge : edges_from(model, id)) add(*edge);
  }
  return needed;
}

}  // namespace herdc::model
