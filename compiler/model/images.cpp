#include "compiler/model/images.h"

#include <algorithm>

namespace herdc::model {

namespace field = schema::field;

std::vector<const Declaration*> with_bases(const Model& model, const Value* image) {
  std::vector<const Declaration*> images;
  while (image != nullptr) {
    const auto& next = model[*image->get<DeclId>()];
    const bool known = std::find(images.begin(), images.end(), &next) != images.end();
    if (next.kind != schema::BlockType::image || known) break;
    images.push_back(&next);
    image = next.find(field::image::base);
  }
  return images;
}

bool is_zookeeper(const Model& model, const Declaration& service) {
  const auto images = with_bases(model, service.find(field::service::image));
  return std::any_of(images.begin(), images.end(),
                     [](const auto* image) { return image->path == "std.zookeeper.image"; });
}

}  // namespace herdc::model
