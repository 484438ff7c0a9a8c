#pragma once

#include "compiler/backend/haproxy/proxy.h"
#include "compiler/model/views.h"

namespace herdc::haproxy {

/// The state while one route is built.
struct RouteBuilder {
  const model::Model& model;
  const backend::Engines& engines;
  model::RouteView source;
  Route& route;
  Proxy& proxy;
  DiagnosticSink& sink;
};

/// The major and minor version of a target.
using Version = std::pair<std::int64_t, std::int64_t>;

/// Returns the version in the field `id` of the cluster's `targets`, or the schema's default.
Version target_version(const model::Model& model, schema::FieldId id);

/// Adds the routes of `declaration` to `proxy`, whose `tls`, `listeners` and `trusted_proxies` must already
/// be set, with the schedulers and agents that they need. Reports invalid settings.
void build_routes(const model::Model& model, const backend::Engines& engines, model::ProxyView declaration,
                  Proxy& proxy, DiagnosticSink& sink);

/// Fills in the targets of a route whose destinations are valid.
void build_targets(RouteBuilder& builder);

/// Reports the options that do not apply to the route or whose values HAProxy cannot use, and sets
/// `route.valid`. The targets must be built.
void check_options(const RouteBuilder& builder);

/// Reports a route that takes requests out of the `auth` or `allow_from` of a wider route or of
/// `service_ports`, and a route without them that reaches the same server and path as a route with them.
void check_bypasses(const model::Model& model, const Proxy& proxy, model::ServicePortsView service_ports,
                    DiagnosticSink& sink);

/// Returns whether `number` is the service port of an app in `selection`.
bool is_service_port(const model::Model& model, model::ServicePortsView selection, std::int64_t number);

/// Reports a number outside the range from 1 to `max`. `unit` follows each number in the message.
void check_range(const RouteBuilder& builder, Span span, std::string_view name, std::int64_t number,
                 std::int64_t max, std::string_view unit = "");

/// Reports a duration that exists and that HAProxy cannot represent.
void check_duration(const RouteBuilder& builder, model::Typed<model::Duration> time, std::string_view name);

}  // namespace herdc::haproxy
