#include "compiler/image/users.h"

#include <algorithm>
#include <map>
#include <set>

namespace herdc::image {
namespace {

using model::DeclId;

void add_users(const model::Model& model, DeclId image, std::set<DeclId>& seen, Users& users) {
  if (!seen.insert(image).second) return;
  for (const auto& edge : model.edges) {
    if (edge.to != image || edge.kind != model::EdgeKind::builds || !model[edge.from].in_use) continue;
    if (model[edge.from].library)
      add_users(model, edge.from, seen, users);
    else
      users.emplace(edge.from, edge.span);
  }
}

/// What the project declares itself is always built, unless another cluster may be the one that it is for.
bool goes_unused(const model::Model& model, DeclId image) {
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

std::vector<Span> places_of_only_user(const model::Model& model, DeclId image) {
  const auto users = users_of(model, image);
  if (users.empty() || !goes_unused(model, image)) return {};
  const auto& [user, place] = *users.begin();
  const auto is_there = [&](const auto& other) {  // a component may name it for many
    return other.second.file == place.file && other.second.begin == place.begin;
  };
  if (!std::all_of(users.begin(), users.end(), is_there)) return {};
  if (users.size() > 1) return {place};
  return {place, model[user].span};
}

}  // namespace herdc::image
