#include "compiler/model/apps.h"

#include "compiler/model/views.h"
#include "compiler/support/base/text.h"

namespace herdc::model {

std::string qualified_app_name(std::string_view group, std::string_view name) {
  return replace_all(group.substr(1), "/", "_") + "_" + std::string(name);
}

std::string app_id(const Declaration& app) {
  return "/" + replace_all(app.name, "_", "/");
}

const Value* raw_field(const Declaration& app, std::initializer_list<std::string_view> path) {
  AnyView value(app.find(schema::field::app::marathon));
  if (!value) return nullptr;
  for (const auto key : path) value = value.as_map()[key];
  return value.raw();
}

std::vector<const Value*> raw_docker_parameters(const Declaration& app, std::string_view key) {
  std::vector<const Value*> values;
  for (const auto item : AnyView(raw_field(app, {"container", "docker", "parameters"})).as_list()) {
    const auto value = item.as_map()["value"].as_string();
    if (item.as_map()["key"].as_string() == key && value) values.push_back(value.raw());
  }
  return values;
}

Map raw_variables(const Declaration& app) {
  if (raw_field(app, {}) == nullptr) return {};
  auto variables = AnyView(raw_field(app, {"env"})).as_map().items();
  for (const auto* parameter : raw_docker_parameters(app, "env")) {
    const auto& assignment = *Typed<std::string>(parameter);
    const auto equals = assignment.find('=');
    variables[assignment.substr(0, equals)] =
        Value{equals == std::string::npos ? std::string() : assignment.substr(equals + 1), parameter->span};
  }
  return variables;
}

}  // namespace herdc::model
