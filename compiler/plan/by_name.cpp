#include "compiler/plan/by_name.h"

#include <algorithm>

namespace herdc::plan {

model::DeclId find_id(const model::Model& model, schema::BlockType kind, std::string_view name) {
  if (model.by_kind.empty()) return {};  // the model of nothing
  const auto& ids = model.by_kind[static_cast<std::size_t>(kind)];
  const auto name_of = [&](model::DeclId id) { return std::string_view(model[id].name); };
  const auto found = std::ranges::lower_bound(ids, name, NaturalLess{}, name_of);
  return found != ids.end() && name_of(*found) == name ? *found : model::DeclId{};
}

const model::Declaration* find(const model::Model& model, schema::BlockType kind, std::string_view name) {
  const auto id = find_id(model, kind, name);
  return id.valid() ? &model[id] : nullptr;
}

}  // namespace herdc::plan
