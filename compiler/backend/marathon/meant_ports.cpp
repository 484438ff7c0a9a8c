#include "compiler/backend/marathon/meant_ports.h"

#include <fmt/format.h>

#include "compiler/backend/marathon/given_ports.h"

namespace herdc::marathon {
namespace {

namespace field = schema::field;
using backend::Property;

/// That a check or a route comes or goes is said by others.
Property meant(std::string by, std::string port, const std::vector<Span>& origins) {
  auto property = backend::property(std::move(by), std::move(port), backend::Effect::none, origins);
  property.may_be_unknown = true;
  return property;
}

void add_health(const Draft& draft, std::vector<Property>& properties) {
  const auto& checks = draft.document.list_at("healthChecks");
  for (std::size_t i = 0; i < checks.size(); ++i) {
    const auto* index = checks[i].find("portIndex");
    if (index == nullptr || integer_of(*index) >= std::ssize(draft.ports)) continue;
    const auto& port = draft.ports.at(static_cast<std::size_t>(integer_of(*index)));
    const auto name =
        draft.has(field::app::health) ? "health.port" : fmt::format("port of healthChecks.{}", i);
    properties.push_back(meant(name, port.name, {index->span, port.span}));
  }
}

void add_variables(const Draft& draft, std::vector<Property>& properties) {
  for (std::size_t i = 0; const auto& port : draft.ports)
    for (const auto& variable : counting_variables(draft, i++))
      properties.push_back(meant("$" + variable, port.name, {port.span, draft.place(field::app::ports)}));
}

}  // namespace

std::vector<std::vector<Property>> routes_by_app(const model::Model& model) {
  std::vector<std::vector<Property>> routes(model.declarations.size());
  for (const auto proxy : model.of_kind(schema::BlockType::proxy))
    for (const auto& [host, route] : model::map(model[proxy], field::proxy::route)) {
      const auto* to = route.get<model::Record>()->find(field::route::to);
      const auto* port = to == nullptr ? nullptr : to->get<model::Record>();
      if (port != nullptr)
        routes.at(port->owner.index)
            .push_back(meant(fmt::format("route {} of {}", host, model[proxy].name), port->key, {to->span}));
    }
  return routes;
}

void add_meant_ports(const Draft& draft, const std::vector<Property>& routes,
                     std::vector<Property>& properties) {
  add_health(draft, properties);
  add_variables(draft, properties);
  properties.insert(properties.end(), routes.begin(), routes.end());
}

}  // namespace herdc::marathon
