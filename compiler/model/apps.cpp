#include "compiler/model/apps.h"

#include "compiler/base/text.h"

namespace herdc::model {
namespace {

const Value* member_of(const Value* value, std::string_view key) {
  const auto* members = value == nullptr ? nullptr : value->get<Map>();
  if (members == nullptr) return nullptr;
  const auto found = members->find(key);
  return found == members->end() ? nullptr : &found->second;
}

const std::string* string_of(const Value* value) {
  return value == nullptr ? nullptr : value->get<std::string>();
}

}  // namespace

std::string qualified_app_name(std::string_view group, std::string_view name) {
  return replace_all(group.substr(1), "/", "_") + "_" + std::string(name);
}

std::string app_id(const Declaration& app) {
  return "/" + replace_all(app.name, "_", "/");
}

const Value* raw_field(const Declaration& app, std::initializer_list<std::string_view> path) {
  const auto* value = app.find(schema::field::app::marathon);
  for (const auto key : path) value = member_of(value, key);
  return value;
}

std::vector<const Value*> raw_docker_parameters(const Declaration& app, std::string_view key) {
  std::vector<const Value*> values;
  const auto* parameters = raw_field(app, {"container", "docker", "parameters"});
  if (parameters == nullptr || parameters->get<List>() == nullptr) return values;
  for (const auto& parameter : *parameters->get<List>()) {
    const auto* name = string_of(member_of(&parameter, "key"));
    const auto* value = member_of(&parameter, "value");
    if (name != nullptr && *name == key && string_of(value) != nullptr) values.push_back(value);
  }
  return values;
}

Map raw_variables(const Declaration& app) {
  Map variables;
  if (const auto* env = raw_field(app, {"env"}); env != nullptr && env->get<Map>() != nullptr)
    variables = *env->get<Map>();
  for (const auto* parameter : raw_docker_parameters(app, "env")) {
    const auto& assignment = *parameter->get<std::string>();
    const auto equals = assignment.find('=');
    variables[assignment.substr(0, equals)] =
        Value{equals == std::string::npos ? std::string() : assignment.substr(equals + 1), parameter->span};
  }
  return variables;
}

}  // namespace herdc::model
