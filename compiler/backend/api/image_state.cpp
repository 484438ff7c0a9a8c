#include "compiler/backend/api/image_state.h"

#include <algorithm>
#include <set>

#include "compiler/model/jobs.h"
#include "compiler/model/views.h"

namespace herdc::backend {
namespace {

void add_named_images(const model::Value& value, const image::Contexts& images,
                      std::vector<NamedImage>& found) {
  if (const auto* id = value.get<model::DeclId>(); id != nullptr && images.contexts.contains(*id)) {
    found.push_back({*id, value.span});
  } else if (const auto* list = value.get<model::List>()) {
    for (const auto& item : *list) add_named_images(item, images, found);
  } else if (const auto* map = value.get<model::Map>()) {
    for (const auto& [key, member] : *map) add_named_images(member, images, found);
  } else if (const auto* record = value.get<model::Record>()) {
    for (const auto& [field, member] : record->fields) add_named_images(member, images, found);
  }
}

/// Names the property of any other image than `own`, such as that of a sidecar, after that image.
std::vector<Property> image_contexts(const model::Model& model, const image::Contexts& images,
                                     const model::Declaration& workload, model::DeclId own, Effect effect) {
  std::vector<Property> properties;
  std::set<model::DeclId> added;
  for (const auto& [id, span] : named_images(workload, images)) {
    const auto& image = images.contexts.at(id);
    if (image.checkout_digest.empty() || !added.insert(id).second) continue;
    auto& property = properties.emplace_back(image_context(image, effect, span));
    if (id != own) property.name += " of " + model[id].name;
  }
  return properties;
}

}  // namespace

Property image_context(const image::Context& image, Effect effect, Span origin) {
  constexpr std::size_t shown_length = std::string_view("sha256:").size() + 12;
  return {.name = std::string(image_context_name),
          .value = image.checkout_digest.substr(0, shown_length),
          .effect = effect,
          .origin = origin,
          .may_be_unknown = true};
}

std::vector<NamedImage> named_images(const model::Declaration& workload, const image::Contexts& images) {
  std::vector<NamedImage> found;
  for (const auto& field : workload.fields) add_named_images(field.value, images, found);
  return found;
}

ScheduledImages::ScheduledImages(const model::Model& model, const image::Contexts& images) {
  const auto has_digest = [](const auto& entry) { return !entry.second.checkout_digest.empty(); };
  if (std::ranges::none_of(images.contexts, has_digest)) return;

  const auto add_workload = [&](auto workload, Effect effect) {
    properties_[{workload->kind, workload->name}] =
        image_contexts(model, images, *workload, workload.image().value_or({}), effect);
  };
  for (const auto app : model::all<model::AppView>(model)) add_workload(app, Effect::replace);
  for (const auto job : model::all<model::JobView>(model)) {
    add_workload(job,
                 model::mode_of(job) == model::JobMode::once ? Effect::replace : Effect::update_in_place);
  }
}

void ScheduledImages::add(schema::BlockType type, Resource& resource) const {
  if (const auto found = properties_.find({type, resource.name}); found != properties_.end()) {
    std::ranges::copy(found->second, std::back_inserter(resource.properties));
  }
}

}  // namespace herdc::backend
