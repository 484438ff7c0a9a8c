#include "compiler/checks/reading.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/base/decimal.h"
#include "compiler/model/apps.h"

namespace herdc::checks {
namespace {

using model::Declaration;
using model::DeclId;
using model::HostId;
using model::Model;
using model::Value;
namespace field = schema::field;

/// Of each host when `only` is none.
void see_value(std::string_view name, const Value& value, HostId only, const SeeText& see) {
  if (const auto* text = value.get<std::string>()) return see(name, *text, value);
  if (const auto* table = value.get<model::PerHost>())
    for (const auto& [host, own] : table->values)
      if (!only.valid() || only == host) see_value(name, own, only, see);
  if (const auto* list = value.get<model::List>())
    for (const auto& item : *list) see_value(name, item, only, see);
  if (const auto* map = value.get<model::Map>())
    for (const auto& [key, item] : *map) see_value(key, item, only, see);
}

/// Of the first image that has it.
const model::List& first_list(const std::vector<const Declaration*>& images, schema::FieldId id) {
  static const model::List none;
  const auto found = std::find_if(images.begin(), images.end(),
                                  [&](const auto* image) { return image->find(id) != nullptr; });
  return found == images.end() ? none : model::list(**found, id);
}

}  // namespace

void each_container(const Model& model,
                    const std::function<void(const Declaration&, const ContainerFields&)>& see) {
  for (const auto id : model.of_kind(schema::BlockType::service))
    see(model[id], {field::service::image, field::service::mounts, field::service::env});
  for (const auto id : model.of_kind(schema::BlockType::app))
    see(model[id], {field::app::image, field::app::mounts, field::app::env});
}

bool is_known(const Model& model, const Value& image) {
  const auto images = with_bases(model, &image);
  const auto* last = images.empty() ? &image : images.back()->find(field::image::base);
  if (last == nullptr) return false;  // it has a Dockerfile
  const auto& base = model[*last->get<DeclId>()];
  const auto* repository =
      base.kind == schema::BlockType::base ? model::find_text(base, field::base::repository) : nullptr;
  if (repository == nullptr) return false;
  const auto name = std::string_view(*repository).substr(repository->rfind('/') + 1);
  return name == "debian" || name == "ubuntu";
}

std::optional<Declaration> as_run(const Model& model, const Declaration& container) {
  const bool app = container.kind == schema::BlockType::app;
  const auto env = app ? field::app::env : field::service::env;
  const auto args = app ? field::app::args : field::service::args;
  auto images = with_bases(model, container.find(app ? field::app::image : field::service::image));
  std::erase_if(images, [](const auto* image) { return image->library; });
  if (images.empty()) return std::nullopt;
  auto variables = model::map(container, env);
  for (const auto* image : images) {
    const auto& more = model::map(*image, field::image::env);
    variables.insert(more.begin(), more.end());
  }
  auto words = model::list(container, args);
  if (container.find(app ? field::app::cmd : field::service::command) == nullptr) {
    if (words.empty()) words = first_list(images, field::image::command);
    const auto& program = first_list(images, field::image::entrypoint);
    words.insert(words.begin(), program.begin(), program.end());
  }
  auto result = container;
  std::erase_if(result.fields, [&](const auto& entry) { return entry.field == env || entry.field == args; });
  result.fields.push_back({env, model::make_shared_value(std::move(variables), {})});
  result.fields.push_back({args, model::make_shared_value(std::move(words), {})});
  return result;
}

bool is_of_image(const Model& model, const Declaration& container, const Value& value) {
  const auto id = container.kind == schema::BlockType::app ? field::app::image : field::service::image;
  const auto images = with_bases(model, container.find(id));
  return std::any_of(images.begin(), images.end(), [&](const auto* image) {
    return std::any_of(image->fields.begin(), image->fields.end(),
                       [&](const auto& entry) { return is_inside(value.span, entry.value.span); });
  });
}

bool is_ensemble(const Model& model, const Declaration& service) {
  return domain::ensemble_of(model, service).has_value();
}

std::map<std::vector<HostId>, std::vector<DeclId>> ensembles_by_hosts(const Model& model) {
  std::map<std::vector<HostId>, std::vector<DeclId>> result;
  for (const auto id : model.of_kind(schema::BlockType::service))
    if (is_ensemble(model, model[id])) result[model.hosts_of(id)].push_back(id);
  for (auto& [hosts, together] : result)  // as they are written
    std::sort(together.begin(), together.end(),
              [&](DeclId a, DeclId b) { return model[a].span < model[b].span; });
  return result;
}

void each_text(const Declaration& declaration, const SeeText& see) {
  each_text(declaration, HostId{}, see);
}

void each_text(const Declaration& declaration, HostId host, const SeeText& see) {
  using namespace schema::field;
  static constexpr std::array of_services{service::env, service::command, service::args};
  static constexpr std::array of_apps{app::env, app::cmd, app::args};
  const auto& fields = declaration.kind == schema::BlockType::app ? of_apps : of_services;
  for (const auto id : fields)
    if (const auto* value = declaration.find(id)) see_value(schema::info(id).name, *value, host, see);
  for (const auto& [name, value] : model::raw_variables(declaration)) see_value(name, value, host, see);
}

bool is_within(std::string_view path, std::string_view directory) {
  return path == directory || directory == "/" ||
         (path.size() > directory.size() && path.starts_with(directory) && path[directory.size()] == '/');
}

std::string names_of(const Model& model, const std::vector<HostId>& hosts) {
  std::vector<std::string> names;
  for (const auto host : hosts) names.push_back(fmt::format("`{}`", model.hosts[host].name));
  return enumerate(names);
}

std::string names_of(const Model& model, const std::vector<DeclId>& declarations) {
  std::vector<std::string> names;
  for (const auto id : declarations) names.push_back(fmt::format("`{}`", model[id].path));
  return enumerate(names);
}

}  // namespace herdc::checks
