#include "compiler/model/declared_images.h"

#include <algorithm>
#include <set>

#include "compiler/formats/dockerfile/image_name.h"
#include "compiler/model/tables.h"
#include "compiler/model/views.h"

namespace herdc::model {
namespace {

bool has_alias(ImageView image, const std::string& reference) {
  return std::ranges::any_of(image.aliases(), [&](const auto alias) {
    const auto own = dockerfile::parse_image_name(*alias), other = dockerfile::parse_image_name(reference);
    return own && other && own->text() == other->text();
  });
}

DeclaredImages index_images(const Model& model) {
  return DeclaredImages(model);
}

}  // namespace

DeclaredImages::DeclaredImages(const Model& model) : model_(model) {
  for (const auto kind : {schema::BlockType::base, schema::BlockType::image}) {
    for (const auto id : model.of_kind(kind)) {
      if (model[id].is_inline) continue;
      positions_.emplace(model[id].path, ids_.size());
      positions_.emplace(model[id].name, ids_.size());
      for (const auto alias : as<ImageView>(model[id]).aliases()) {
        if (const auto name = dockerfile::parse_image_name(*alias)) {
          positions_.emplace(name->text(), ids_.size());
        }
      }
      ids_.push_back(id);
    }
  }
}

DeclId DeclaredImages::find(DeclId image, const std::string& reference) const {
  std::set<std::size_t> candidates;
  const auto name = dockerfile::parse_image_name(reference);
  for (const auto& key : {reference, name ? name->text() : reference}) {
    for (auto [at, end] = positions_.equal_range(key); at != end; ++at) candidates.insert(at->second);
  }
  DeclId found;
  for (const auto position : candidates) {
    const auto id = ids_[position];
    const auto& declaration = model_[id];
    if (id == image) continue;
    if (declaration.path == reference) return id;
    if (declaration.library) continue;
    if (declaration.name == reference || has_alias(as<ImageView>(declaration), reference)) found = id;
  }
  return found;
}

DeclId declared_image(const Model& model, DeclId image, const std::string& reference) {
  return derived(model, index_images)->find(image, reference);
}

}  // namespace herdc::model
