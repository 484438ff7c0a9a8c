#include "compiler/images/users.h"

#include <algorithm>

namespace herdc::image {
namespace {

using model::DeclId;

/// Returns whether `image` is generated only when it is used. A project with one cluster builds all of its
/// images.
bool is_on_demand(const model::Model& model, DeclId image) {
  const auto clusters = std::count_if(model.declarations.begin(), model.declarations.end(),
                                      [](const auto& d) { return d.kind == schema::BlockType::cluster; });
  return model[image].library || clusters > 1;
}

}  // namespace

Users users_of(const model::Model& model, DeclId image) {
  const auto is_use = [&](const model::Edge& edge) {
    return edge.kind == model::EdgeKind::builds && model[edge.from].in_use;
  };
  const auto to_library_users = model::dependents(
      model, [&](const model::Edge& edge) { return is_use(edge) && model[edge.from].library; });
  const auto images = to_library_users.reachable_from({image});
  Users users;
  for (const auto& edge : model.edges) {
    if (is_use(edge) && !model[edge.from].library && images.contains(edge.to)) {
      users.emplace(edge.from, edge.span);
    }
  }
  return users;
}

std::vector<Span> origins_of_only_user(const model::Model& model, DeclId image) {
  const auto users = users_of(model, image);
  if (users.empty() || !is_on_demand(model, image)) return {};
  const auto& [user, reference] = *users.begin();
  const auto same_reference =
      [&](const auto& other) {  // One reference in a component can serve many instances.
        return other.second.file == reference.file && other.second.begin == reference.begin;
      };
  if (!std::all_of(users.begin(), users.end(), same_reference)) return {};
  if (users.size() > 1) return {reference};
  return {reference, model[user].span};
}

}  // namespace herdc::image
