#include "compiler/images/users.h"

#include <algorithm>
#include <set>

namespace herdc::image {
namespace {

using model::DeclId;

void add_users(const model::Model& model, DeclId image, std::set<DeclId>& seen, Users& users) {
  if (!seen.insert(image).second) return;
  for (const auto& edge : model.edges) {
    if (edge.to != image || edge.kind != model::EdgeKind::builds || !model[edge.from].in_use) continue;
    if (model[edge.from].library) {
      add_users(model, edge.from, seen, users);
    } else {
      users.emplace(edge.from, edge.span);
    }
  }
}

/// Returns whether `image` is generated only when it is used. A project with one cluster builds all of its
/// images.
bool is_on_demand(const model::Model& model, DeclId image) {
  const auto clusters = std::count_if(model.declarations.begin(), model.declarations.end(),
                                      [](const auto& d) { return d.kind == schema::BlockType::cluster; });
  return model[image].library || clusters > 1;
}

}  // namespace

Users users_of(const model::Model& model, DeclId image) {
  std::set<DeclId> seen;
  Users users;
  add_users(model, image, seen, users);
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
