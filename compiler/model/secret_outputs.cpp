#include "compiler/model/secret_outputs.h"

namespace herdc::topology {
namespace {

/// Searches outwards from `near`, because the secrets that a component declares are next to its instance.
model::SecretView find_secret(const model::Model& model, const std::string& name, model::DeclId near) {
  const auto count = static_cast<std::uint32_t>(model.declarations.size());
  for (std::uint32_t distance = 1; distance < count; ++distance) {
    for (const auto index : {near.index + distance, near.index - distance}) {
      if (const model::DeclId id{index};
          index < count && model[id].kind == schema::BlockType::secret && model[id].name == name) {
        return model::SecretView(model[id]);
      }
    }
  }
  return {};
}

}  // namespace

SecretOutput secret_output(const model::Model& model, model::DeclId id, const std::string& output) {
  const auto found = model[id].outputs.find(output);
  if (found == model[id].outputs.end()) return {};
  const auto name = model::AnyView(found->second).as_string();
  const auto secret = name ? find_secret(model, *name, id) : model::SecretView();
  if (!secret) return {};
  return {secret, found->second.span};
}

}  // namespace herdc::topology
