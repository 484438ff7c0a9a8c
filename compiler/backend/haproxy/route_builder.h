#pragma once

#include "compiler/backend/haproxy/proxy.h"
#include "compiler/diagnostics/catalog_haproxy.h"
#include "compiler/model/views.h"

namespace herdc::haproxy {

/// The state while one route is built.
struct RouteBuilder {
  const model::Model& model;
  model::RouteView source;
  Route& route;
  Proxy& proxy;
  DiagnosticSink& sink;
};

/// The major and minor version of a target.
using Version = std::pair<std::int64_t, std::int64_t>;

/// Returns the version in the field `id` of the cluster's `targets`, or the schema's default.
Version target_version(const model::Model& model, schema::FieldId id);

/// Fills in `builder.route`, and adds the Marathons and agents that the route needs to `builder.proxy`, whose
/// `tls` must already be set. Reports invalid settings.
void build_route(RouteBuilder builder);

}  // namespace herdc::haproxy
