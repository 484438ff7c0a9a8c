#include <fmt/format.h>
#include <herdc/embedded_marathon_scripts.h>

#include <algorithm>
#include <array>

#include "compiler/backend/marathon/backend.h"
#include "compiler/backend/marathon/decide.h"
#include "compiler/backend/marathon/marathons.h"
#include "compiler/backend/marathon/meant_ports.h"
#include "compiler/base/text.h"
#include "compiler/domain/marathons.h"

namespace herdc::marathon {
namespace {

using backend::Effect;
using backend::Property;

std::string text_of(const Json& value) {
  if (const auto* text = value.string()) return *text;
  if (const auto* number = value.numeric()) return number->digits;
  return std::get<bool>(value.data) ? "true" : "false";
}

/// As since Marathon 1.5, which is how launch.sh compares (`current_fields` in scripts/normal.sh).
Property in_one_spelling(Property property) {
  auto& name = property.name;
  if (name == "container.docker.network") {
    name = "networks.0.mode";
    property.value = property.value == "HOST" ? "host" : "container/bridge";
  } else if (name.starts_with("container.docker.portMappings.")) {
    name = "container" + name.substr(std::string_view("container.docker").size());
  } else if (name.starts_with("ports.")) {
    name = "portDefinitions" + name.substr(std::string_view("ports").size()) + ".port";
  }
  return property;
}

/// "healthChecks.0.path" → "healthChecks.0". Of networks there is always one.
std::string element_of(const std::string& name) {
  if (name.starts_with("networks.")) return "";
  std::string element;
  for (const auto& part : split(name, ".")) {
    element += (element.empty() ? "" : ".") + part;
    if (!part.empty() && std::all_of(part.begin(), part.end(), is_digit)) return element;
  }
  return "";
}

/// "healthChecks.0.path" → ".healthChecks[].path"
std::string place_in_table(const std::string& name) {
  std::string place;
  for (const auto& part : split(name, "."))
    place += !part.empty() && is_digit(part.front()) ? "[]" : "." + part;
  return place;
}

/// Whether every Marathon answers this when it was told nothing. Launch.sh has the table of it.
bool is_default(const Property& property) {
  const auto &name = property.name, &value = property.value;
  if (name == "networks.0.mode") return value == "host";
  if (name.starts_with("upgradeStrategy.")) return value == "1";
  const auto row = fmt::format("\"{}\": [", place_in_table(name));
  const auto& files = embedded::marathon_scripts;
  const auto table =
      std::find_if(files.begin(), files.end(), [](const auto& f) { return f.path == "normal.sh"; });
  const auto found = table->bytes.find(row);
  if (found == std::string_view::npos) return false;
  const auto rest = table->bytes.substr(found + row.size());
  return rest.starts_with(value + "]") || rest.starts_with("\"" + value + "\"]");
}

/// Marathon has reserved these on one slave for a task with a volume, and never changes them
/// (AppDefinition.residentUpdateIsValid).
bool is_reserved(const std::string& name) {
  constexpr std::array reserved = {"cpus", "mem", "disk", "gpus", "requirePorts"};
  return std::find(reserved.begin(), reserved.end(), name) != reserved.end() || name.ends_with(".hostPort") ||
         (name.starts_with("portDefinitions.") && name.ends_with(".port"));
}

/// Volumes of Mesos are known by their names, wherever they stand among the others.
void hold_reserved(const Json& document, std::vector<Property>& properties) {
  bool is_resident = false;
  const auto& volumes = document.list_at("container.volumes");
  for (std::size_t i = 0; i < volumes.size(); ++i) {
    if (volumes[i].find("persistent") == nullptr) continue;
    is_resident = true;
    const auto place = fmt::format("container.volumes.{}.", i);
    for (auto& property : properties)
      if (property.name.starts_with(place)) {
        property.name = fmt::format("volume {} {}", volumes[i].text_at("containerPath"),
                                    property.name.substr(place.size()));
        property.effect = Effect::refuse;
        property.element = "";
      }
  }
  for (auto& property : properties)
    if (is_resident && is_reserved(property.name)) property.effect = Effect::refuse;
}

Effect effect_of(const std::string& path) {
  return path == "instances" ? Effect::update_in_place : Effect::replace;
}

/// One property for each value, named by its path: `container.docker.image`.
void flatten(const Json& value, const std::string& path, std::vector<Property>& properties) {
  const auto below = [&](const std::string& name) { return path.empty() ? name : path + "." + name; };
  if (const auto* members = value.members())
    for (const auto& [name, member] : *members) flatten(member, below(name), properties);
  else if (const auto* items = value.items())
    for (std::size_t i = 0; i < items->size(); ++i)
      flatten((*items)[i], below(std::to_string(i)), properties);
  else {
    auto origins = value.also;
    origins.insert(origins.begin(), value.span);
    auto property = in_one_spelling(backend::property(path, text_of(value), effect_of(path), origins));
    property.may_be_unknown = is_default(property);
    property.element = element_of(property.name);
    properties.push_back(std::move(property));
  }
}

/// Another Marathon has to be told of the app, and the one that runs it now to remove it.
Property marathon_of(const model::Model& model, const std::vector<model::DeclId>& marathons,
                     model::DeclId app, DiagnosticSink& told) {
  const auto id = marathon_for(model, marathons, app, told);
  return {"on",         id.valid() ? model[id].name : "",
          Effect::move, model::place(model[app], schema::field::app::on),
          {},           true};
}

}  // namespace

void state(const backend::Input& input, const backend::Compared& compared, backend::State& state) {
  const auto surroundings = surroundings_of(input.model, input.images);
  const auto marathons = domain::marathons_of(input.model);
  const auto routes = routes_by_app(input.model);
  DiagnosticSink told;  // when they were emitted
  for (const auto id : input.model.of_kind(schema::BlockType::app)) {
    const auto& app = input.model[id];
    auto& resource = state.emplace_back(backend::Resource{"app", app.name, "", app.span, false, {}});
    resource.properties.push_back(marathon_of(input.model, marathons, id, told));
    if (!compared.differs("marathon/" + app.name + ".json")) continue;
    resource.properties.push_back(
        {"targets.marathon", surroundings.version_text, Effect::none,
         model::place(input.model[input.model.cluster], schema::field::cluster::targets)});
    const auto draft = decide(surroundings, id, told);
    flatten(draft.document, "", resource.properties);
    hold_reserved(draft.document, resource.properties);
    add_meant_ports(draft, routes[id.index], resource.properties);
  }
}

}  // namespace herdc::marathon
