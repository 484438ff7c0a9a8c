// The Marathon backend's contribution to `herdc plan`: the properties of apps, manual steps and checks.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "compiler/backend/marathon/app_builder.h"
#include "compiler/backend/marathon/backend.h"
#include "compiler/backend/marathon/launch_script.h"
#include "compiler/linker/runtime.h"
#include "compiler/model/instances.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/topology/engines/marathons.h"
#include "compiler/model/topology/routes.h"
#include "compiler/support/base/text.h"

namespace herdc::marathon {
namespace {

using backend::Property;

/// Returns a property that records which port `by` refers to. Marathon addresses ports by index, so inserting
/// a port changes what an index means without any visible difference in the definition.
Property port_reference(std::string by, std::string port, const std::vector<Span>& origins) {
  auto property = backend::property(std::move(by), std::move(port), backend::Effect::none, origins);
  property.may_be_unknown = true;
  return property;
}

void add_health_ports(const AppBuilder& builder, std::vector<Property>& properties) {
  const auto& checks = builder.document.array_at("healthChecks");
  for (std::size_t i = 0; i < checks.size(); ++i) {
    const auto* index = checks[i].find("portIndex");
    if (index == nullptr || integer_of(*index) >= std::ssize(builder.ports)) continue;
    const auto& port = builder.ports.at(static_cast<std::size_t>(integer_of(*index)));
    const auto name =
        i == 0 && builder.app().health() ? "health.port" : fmt::format("port of healthChecks.{}", i);
    properties.push_back(port_reference(name, port.name, {index->span, port.span}));
  }
}

void add_port_variables(const AppBuilder& builder, std::vector<Property>& properties) {
  for (std::size_t i = 0; const auto& port : builder.ports) {
    for (const auto& variable : positional_variables(builder, i++)) {
      properties.push_back(
          port_reference("$" + variable, port.name, {port.span, builder.app().ports().span()}));
    }
  }
}

using backend::Effect;

std::string scalar_string(const Document& value) {
  if (const auto* text = value.as_string()) return *text;
  if (const auto* number = value.as_number()) return number->digits;
  return *value.as_bool() ? "true" : "false";
}

/// Renames a property to its Marathon 1.5 form, as `current_fields` in runtime/normal.jq does for launch.sh.
Property normalize(Property property) {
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

/// Returns "healthChecks.0" for "healthChecks.0.path". `networks` always has one element and does not count
/// as a list.
std::string element_of(const std::string& name) {
  if (name.starts_with("networks.")) return "";
  std::string element;
  for (const auto& part : split(name, ".")) {
    element += (element.empty() ? "" : ".") + part;
    if (!part.empty() && std::all_of(part.begin(), part.end(), is_digit)) return element;
  }
  return "";
}

/// Returns ".healthChecks[].path" for "healthChecks.0.path".
std::string defaults_key(const std::string& name) {
  std::string prefix;
  for (const auto& part : split(name, ".")) {
    prefix += !part.empty() && is_digit(part.front()) ? "[]" : "." + part;
  }
  return prefix;
}

/// Returns whether the value is the default in every Marathon version, according to the table in
/// runtime/normal.jq.
bool is_default(const Property& property) {
  const auto &name = property.name, &value = property.value;
  if (name == "networks.0.mode") return value == "host";
  if (name.starts_with("upgradeStrategy.")) return value == "1";
  const auto row = fmt::format("\"{}\": [", defaults_key(name));
  const auto table = runtime::file("marathon/normal.jq");
  const auto found = table.find(row);
  if (found == std::string_view::npos) return false;
  const auto rest = table.substr(found + row.size());
  return rest.starts_with(value + "]") || rest.starts_with("\"" + value + "\"]");
}

/// Returns whether Marathon reserves the field for an app with a persistent volume, and refuses to change it.
/// Source: Marathon, `AppDefinition.residentUpdateIsValid`.
bool is_reserved(const std::string& name) {
  constexpr std::array reserved = {"cpus", "mem", "disk", "gpus", "requirePorts"};
  return std::find(reserved.begin(), reserved.end(), name) != reserved.end() || name.ends_with(".hostPort") ||
         (name.starts_with("portDefinitions.") && name.ends_with(".port"));
}

/// Marks the properties that cannot change, and names those of persistent volumes by volume instead of by
/// index.
void mark_reserved(const Document& document, std::vector<Property>& properties) {
  bool is_resident = false;
  const auto& volumes = document.array_at("container.volumes");
  for (std::size_t i = 0; i < volumes.size(); ++i) {
    if (volumes[i].find("persistent") == nullptr) continue;
    is_resident = true;
    const auto prefix = fmt::format("container.volumes.{}.", i);
    for (auto& property : properties) {
      if (property.name.starts_with(prefix)) {
        property.name = fmt::format("volume {} {}", volumes[i].string_at("containerPath"),
                                    property.name.substr(prefix.size()));
        property.effect = Effect::refuse;
        property.element = "";
      }
    }
  }
  for (auto& property : properties) {
    if (is_resident && is_reserved(property.name)) property.effect = Effect::refuse;
  }
}

Effect effect_of(const std::string& path) {
  return path == "instances" ? Effect::update_in_place : Effect::replace;
}

/// Appends a property for each scalar, named by its path: `container.docker.image`.
void flatten(const Document& value, const std::string& path, std::vector<Property>& properties) {
  const auto below = [&](const std::string& name) { return path.empty() ? name : path + "." + name; };
  if (const auto* members = value.as_object()) {
    for (const auto& [name, member] : *members) flatten(member, below(name), properties);
  } else if (const auto* items = value.as_array()) {
    for (std::size_t i = 0; i < items->size(); ++i) {
      flatten((*items)[i], below(std::to_string(i)), properties);
    }
  } else {
    auto property =
        normalize(backend::property(path, scalar_string(value), effect_of(path), value.origins()));
    property.may_be_unknown = is_default(property);
    property.element = element_of(property.name);
    properties.push_back(std::move(property));
  }
}

/// Returns the Marathon of an app. A change removes the app from one Marathon and adds it to the other.
Property marathon_property(const model::Model& model, const std::vector<model::DeclId>& marathons,
                           model::DeclId app) {
  const auto id = topology::marathon_of(model, marathons, app);
  return {"on", id.valid() ? model[id].name : "", Effect::move, model::AppView(model[app]).on().span(), {},
          true};
}

/// Returns a property for each route, indexed by the declaration that owns the route's port.
std::vector<std::vector<Property>> routes_by_app(const model::Model& model) {
  std::vector<std::vector<Property>> routes(model.declarations.size());
  for (const auto proxy : model::all<model::ProxyView>(model)) {
    for (const auto& [host, route] : proxy.route()) {
      for (const auto port : topology::ports_of(route)) {
        routes.at(port->owner.index)
            .push_back(
                port_reference(fmt::format("route {} of {}", host, proxy->name), port->key, {port.span()}));
      }
    }
  }
  return routes;
}

void add_port_references(const AppBuilder& builder, const std::vector<Property>& routes,
                         std::vector<Property>& properties) {
  add_health_ports(builder, properties);
  add_port_variables(builder, properties);
  properties.insert(properties.end(), routes.begin(), routes.end());
}

bool is_app_change(const backend::ResourceChange& planned, backend::Action action) {
  return planned.kind == resource_kinds.data() && planned.action == action;
}

model::AppView find_app(const backend::Revision& revision, const backend::ResourceChange& planned) {
  return model::AppView(*checks::find_by_name(revision.model, schema::BlockType::app, planned.name));
}

}  // namespace

const std::array<backend::ResourceKind, 1> resource_kinds = {{
    {.name = "app",
     .plural_name = "apps",
     .noun = "app",
     .summary_rank = 30,
     .declared_by = {schema::BlockType::app},
     .directories = {"marathon/"},
     .shared_file = "marathon/launch.sh",
     .always_counted = true},
}};

void check_persistent_volumes(const backend::PlanContext& context) {
  for (const auto& planned : context.resource_changes) {
    if (is_app_change(planned, backend::Action::refuse) && context.scope.includes(planned.name)) {
      std::vector<std::string> names;
      for (const auto& change : planned.changes) {
        if (change.refused) names.push_back(change.name);
      }
      const auto app = find_app(context.after, planned);
      context.sink
          .report(catalog::reserved_resource_changed, app->span, planned.name, "Marathon", enumerate(names))
          .with_subjects(model::subjects_of(context.after.model, *app))
          .with_hint(
              "revert the change, or declare a second app, move the data to it, and then remove this one");
    } else if (is_app_change(planned, backend::Action::remove)) {
      const auto app = find_app(context.before, planned);
      if (topology::has_persistent_volume(context.before.model, app)) {
        context.old_sink.report(catalog::app_data_lost, app->span, planned.name)
            .with_label("in the old revision")
            .with_hint(
                "an app with another name or group starts with an empty volume; move the data before you "
                "remove this app");
      }
    }
  }
}

void check_port_indexes(const backend::PlanContext& context) {
  std::set<std::pair<Span, bool>> reported;  // once for all apps of a component
  for (const auto& planned : context.resource_changes) {
    if (!is_app_change(planned, backend::Action::replace)) continue;
    const auto app = find_app(context.after, planned);
    for (const auto& change : planned.changes) {
      const bool is_variable = change.name.starts_with("$PORT");
      const bool is_default_check = change.name == "health.port" && !app.health().port();
      // If the old port is gone, the change is presumably intended.
      if (!(is_variable || is_default_check) || !app.ports().contains(change.before)) continue;
      const auto span = app.ports()[change.after].span();
      if (!reported.emplace(span, is_variable).second) continue;
      context.sink
          .report(catalog::port_index_shifted, span, is_variable ? change.name : "the health check",
                  app->name, change.before, change.after)
          .with_hint(
              is_variable
                  ? "ports are numbered in the order in which they are written: add new ports at the end"
                  : fmt::format("a check without `port` uses the first port: set `port = \"{}\"` in `health`",
                                change.before));
    }
  }
}

void state(const backend::Input& input, const backend::TreeDiff& compared, backend::State& state) {
  const auto cluster = cluster_context(input.model, input.images);
  const auto marathons = topology::marathons_of(input.model);
  const auto routes = routes_by_app(input.model);
  DiagnosticSink ignored;  // `emit` has already reported these
  for (const auto id : model::of_kind_on(input.model, schema::BlockType::app, "marathon")) {
    const auto& app = input.model[id];
    auto& resource = state.emplace_back(backend::Resource{"app", app.name, "", app.span, false, {}});
    resource.properties.push_back(marathon_property(input.model, marathons, id));
    if (!compared.differs("marathon/" + app.name + ".json")) continue;
    resource.properties.push_back({"targets.marathon", cluster.version_text, Effect::none,
                                   model::ClusterView(input.model[input.model.cluster]).targets().span()});
    const auto builder = build_app(cluster, id, ignored);
    flatten(builder.document, "", resource.properties);
    mark_reserved(builder.document, resource.properties);
    add_port_references(builder, routes[id.index], resource.properties);
  }
}

}  // namespace herdc::marathon
