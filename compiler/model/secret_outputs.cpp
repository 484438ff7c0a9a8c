#include "compiler/model/secret_outputs.h"

namespace herdc::model {
namespace {

/// Searches outwards from `near`, because the secrets that a component declares are next to its instance.
SecretView find_secret(const Model& model, const std::string& name, DeclId near) {
  const auto count = static_cast<std::uint32_t>(model.declarations.size());
  for (std::uint32_t distance = 1; distance < count; ++distance) {
    for (const auto index : {near.index + distance, near.index - distance}) {
      if (const DeclId id{index};
          index < count && model[id].kind == schema::BlockType::secret && model[id].name == name) {
        return SecretView(model[id]);
      }
    }
  }
  return {};
}

}  // namespace

SecretOutput secret_output(const Model& model, DeclId id, const std::string& output) {
  const auto found = model[id].outputs.find(output);
  if (found == model[id].outputs.end()) return {};
  const auto name = AnyView(found->second).as_string();
  const auto secret = name ? find_secret(model, *name, id) : SecretView();
  if (!secret) return {};
  return {secret, found->second.span};
}

}  // namespace herdc::model
