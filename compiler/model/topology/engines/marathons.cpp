#include "compiler/model/topology/engines/marathons.h"

#include "compiler/model/environment.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/topology/routes.h"

namespace herdc::topology {

bool is_marathon(const model::Declaration& service) {
  return model::as<model::ServiceView>(service).provides() == "marathon";
}

std::vector<model::DeclId> marathons_of(const model::Model& model) {
  auto services = model.of_kind(schema::BlockType::service);
  std::erase_if(services, [&](model::DeclId id) { return !is_marathon(model[id]); });
  return services;
}

model::DeclId marathon_of(const model::Model& model, const std::vector<model::DeclId>& all,
                          model::DeclId app) {
  if (model::as<model::AppView>(model[app]).on()) return model::scheduler_on(model, model[app], "marathon");
  return all.size() == 1 ? all.front() : model::DeclId{};
}

model::Typed<model::DeclId> api_password_of(const model::Model& model, model::DeclId scheduler) {
  for (const auto* name :
       {"MARATHON_HTTP_CREDENTIALS", "SETTING_http_credentials", "MESOSPHERE_HTTP_CREDENTIALS"}) {
    if (const model::AnyView value(model::env_value(model[scheduler], name)); value) {
      return value.as<model::DeclId>();
    }
  }
  return {};
}

bool requires_login(const model::Model& model, model::PortView port) {
  return port && port->key == "http" && api_password_of(model, port->owner);
}

model::Typed<model::DeclId> marathon_login(const model::Model& model, model::ProxyView declaration) {
  if (declaration.marathon_credentials()) return declaration.marathon_credentials();
  const auto marathons = marathons_of(model);
  const auto uses = [&](model::DeclId marathon) {
    for (const auto& [label, route] : declaration.route()) {
      for (const auto port : ports_of(route)) {
        if (port->owner == marathon || (model::as<model::AppView>(model[port->owner]) &&
                                        marathon_of(model, marathons, port->owner) == marathon)) {
          return true;
        }
      }
    }
    return false;
  };
  for (const auto marathon : marathons) {
    if (const auto login = api_password_of(model, marathon); login && uses(marathon)) return login;
  }
  return {};
}

Span first_own_check(const model::Model& model, const model::Declaration& service) {
  if (!is_marathon(service)) return {};
  for (const auto app : model::all_on<model::AppView>(model, "marathon")) {
    if (const auto check = first_marathon_check(app); check.known()) return check;
  }
  return {};
}

std::vector<model::DeclId> mesos_pools(const model::Model& model) {
  return model::of_kind_on(model, schema::BlockType::slaves, "marathon");
}

}  // namespace herdc::topology
