#pragma once

#include "compiler/backend/haproxy/route_builder.h"

/// The targets of routes to apps, which `Engine::discover` describes.
namespace herdc::haproxy {

/// Returns how a proxy finds the tasks behind `port` on `scheduler`.
backend::Discovery discover(const model::Model& model, const backend::Engines& engines,
                            model::DeclId scheduler, model::PortView port);

/// Returns a target for each scheduler that `source`, a port of an app, selects. Reports and returns none if
/// there is no such scheduler.
std::vector<Target> build_app_targets(RouteBuilder& builder, const topology::RouteTarget& source);

/// Makes the health checks of `target` use `target.checked`, a port of its app.
void check_on_app_port(const RouteBuilder& builder, Target& target);

/// Gives a route without a `check` the HTTP health check of its apps, if one of their schedulers lists
/// unhealthy tasks and the check fits all targets.
void use_health_of_apps(RouteBuilder& builder);

}  // namespace herdc::haproxy
