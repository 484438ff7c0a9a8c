#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "compiler/backend/api/state.h"
#include "compiler/images/contexts.h"
#include "compiler/model/model.h"

/// Whether a service, a job or an app gets a new image. An edit of a build context changes no generated file
/// until the image is built, but the next deployment builds it.
namespace herdc::backend {

inline constexpr std::string_view image_context_name = "image context";

/// Returns the property that changes with the files of the checkout from which `image` is built.
Property image_context(const image::Context& image, Effect effect, Span origin);

/// An image of the project, and the place that names it.
struct NamedImage {
  model::DeclId id;
  Span span;
};

/// Returns the project's images that the fields of an app or a job name at any depth, as a raw block can.
std::vector<NamedImage> named_images(const model::Declaration& workload, const image::Contexts& images);

/// The `image_context` of each image of the apps, and of the jobs on schedulers.
class ScheduledImages {
 public:
  ScheduledImages(const model::Model& model, const image::Contexts& images);

  /// Adds those of `resource`, if `type` says that it is such an app or job.
  void add(schema::BlockType type, Resource& resource) const;

 private:
  std::map<std::pair<schema::BlockType, std::string>, std::vector<Property>> properties_;
};

}  // namespace herdc::backend
