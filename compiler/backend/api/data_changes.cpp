#include "compiler/backend/api/data_changes.h"

namespace herdc::backend {
namespace {

/// Returns the outermost block that gets `volume` from a component, or null if the volume is written in
/// place.
const model::Declaration* declaring_instance(const model::Model& model, const model::Declaration& volume) {
  const auto* written = &volume;
  for (auto id = volume.owner; id.valid(); id = model[id].owner) {
    const auto declares = [span = written->span](Span body) {
      return body.file == span.file && body.begin <= span.begin && span.end <= body.end;
    };
    if (volume.path.starts_with(model[id].path + ".") && std::ranges::any_of(model[id].made_from, declares)) {
      written = &model[id];
    }
  }
  return written == &volume ? nullptr : written;
}

model::DataLocations left_locations(const model::Model& model) {
  model::DataLocations locations;
  for (auto& relocation : model::relocations_of(model)) {
    if (relocation.action == model::Relocation::Action::leave) locations.merge(relocation.from);
  }
  return locations;
}

}  // namespace

model::DataLocations newly_left_locations(const Transition& transition) {
  auto locations = left_locations(transition.after.model);
  for (const auto& location : left_locations(transition.before.model)) locations.erase(location);
  return locations;
}

std::string relocation_advice(const model::Model& model, const model::Relocation& relocation) {
  const auto* volume = topology::find_by_name(model, schema::BlockType::volume, relocation.volume);
  if (volume == nullptr) return fmt::format("add `{}` to any volume", relocation.text());
  if (const auto* instance = declaring_instance(model, *volume)) {
    return fmt::format("add `change {} {{ {} }}` to `{}`", volume->path.substr(instance->path.size() + 1),
                       relocation.text(), instance->path);
  }
  return fmt::format("add `{}` to volume `{}`", relocation.text(), volume->path);
}

}  // namespace herdc::backend
