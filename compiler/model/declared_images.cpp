#include "compiler/model/declared_images.h"

#include <algorithm>

#include "compiler/formats/dockerfile/image_name.h"
#include "compiler/model/views.h"

namespace herdc::model {
namespace {

bool has_alias(ImageView image, const std::string& reference) {
  return std::ranges::any_of(image.aliases(), [&](const auto alias) {
    const auto own = dockerfile::parse_image_name(*alias), other = dockerfile::parse_image_name(reference);
    return own && other && own->text() == other->text();
  });
}

}  // namespace

DeclId declared_image(const Model& model, DeclId image, const std::string& reference) {
  DeclId found;
  for (const auto kind : {schema::BlockType::base, schema::BlockType::image}) {
    for (const auto id : model.of_kind(kind)) {
      const auto& declaration = model[id];
      if (id == image || declaration.is_inline) continue;
      if (declaration.path == reference) return id;
      if (declaration.library) continue;
      if (declaration.name == reference || has_alias(as<ImageView>(declaration), reference)) found = id;
    }
  }
  return found;
}

}  // namespace herdc::model
