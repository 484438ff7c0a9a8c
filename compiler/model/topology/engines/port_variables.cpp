#include "compiler/model/topology/engines/port_variables.h"

#include <algorithm>
#include <array>

#include "compiler/model/apps.h"
#include "compiler/model/topology/apps.h"
#include "compiler/support/base/text.h"

namespace herdc::topology {
namespace {

bool is_name_character(char c) {
  return is_letter(c) || is_digit(c) || c == '_';
}

bool ends_with_socket_option(std::string_view text) {
  constexpr std::array<std::string_view, 4> options = {"--port ", "--port=", " -p ", "0.0.0.0:"};
  if (text.ends_with('"')) text.remove_suffix(1);
  return std::ranges::any_of(options, [&](auto option) { return text.ends_with(option); });
}

/// Appends the variables in `text` that follow `$` or `${` and start with PORT.
void add_references(std::string_view text, Span span, std::vector<PortReference>& references) {
  for (auto at = text.find("PORT"); at != text.npos; at = text.find("PORT", at + 1)) {
    const auto before = text.substr(0, at);
    if (!before.ends_with('$') && !before.ends_with("${")) continue;
    auto end = at;
    while (end < text.size() && is_name_character(text[end])) ++end;
    references.push_back({.variable = std::string(text.substr(at, end - at)),
                          .span = span,
                          .has_default = before.ends_with('{') && end < text.size() && text[end] != '}',
                          .selects_socket = ends_with_socket_option(before.substr(0, before.rfind('$')))});
  }
}

}  // namespace

std::vector<PortReference> port_references(const model::Model& model, model::AppView app) {
  std::vector<PortReference> references;
  const auto add = [&](const model::Value& value) {
    add_references(model::word(model, value), value.span, references);
  };
  if (app.cmd()) add_references(*app.cmd(), app.cmd().span(), references);
  for (const auto argument : app.args()) add(*argument);
  for (const auto& [name, value] : app.env()) add(*value);
  for (const auto& [name, value] : model::raw_variables(app)) {
    if (model::AnyView(value).as_string()) add(value);
  }
  return references;
}

std::vector<PortReference> all_port_references(const model::Model& model, model::AppView app) {
  auto references = port_references(model, app);
  for (const auto check : health_checks_of(app)) {
    if (const auto command = shell_command(check)) add_references(*command, command.span(), references);
  }
  return references;
}

bool is_positional_variable(const std::string& variable, std::size_t number) {
  return variable == "PORT" + std::to_string(number) || (variable == "PORT" && number == 0);
}

bool is_variable_for(const std::string& variable, std::size_t number, const std::string& name) {
  return is_positional_variable(variable, number) || variable == "PORT_" + to_upper(name);
}

bool defines_variable(const model::Model& model, model::AppView app, const std::string& variable) {
  return app.env().contains(variable) || model::raw_variables(app).contains(variable) ||
         (app.cmd() && app.cmd()->find(variable + "=") != std::string::npos) ||
         model::as<model::ImageView>(model, app.image()).env().contains(variable);
}

}  // namespace herdc::topology
