#include "compiler/model/images.h"

#include <algorithm>

#include "compiler/model/views.h"

namespace herdc::model {

namespace field = schema::field;

std::vector<const Declaration*> with_bases(const Model& model, const Value* image) {
  std::vector<const Declaration*> images;
  for (auto next = as<ImageView>(model, Typed<DeclId>(image));
       next && std::ranges::count(images, &*next) == 0; next = as<ImageView>(model, next.base()))
    images.push_back(&*next);
  return images;
}

bool is_zookeeper(const Model& model, const Declaration& service) {
  const auto images = with_bases(model, service.find(field::service::image));
  return std::any_of(images.begin(), images.end(),
                     [](const auto* image) { return image->path == "std.zookeeper.image"; });
}

}  // namespace herdc::model
