#pragma once

#include <array>

#include "compiler/backend/api/backend.h"
#include "compiler/backend/haproxy/render.h"

namespace herdc::haproxy {

/// Adds the declarations that run each proxy: a service with the proxy's name, a volume for its state and, if
/// it has a `vip`, a keepalived service that holds the address. The proxy keeps only its `routes` edges.
void add_services(model::Model& model, const backend::Engines& engines, ProvenanceGraph* provenance);

/// Generates an HAProxy configuration for each proxy.
void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink);
/// Reports what `emit` would report for the valid proxies of a model that has errors.
void check(const model::Model& model, const backend::Engines& engines, DiagnosticSink& sink);

/// Reports each route that moves to another port of the same app when neither version of the app has both
/// ports. The proxy finds ports by name, so no deployment order keeps such a route available.
void check_renamed_ports(const backend::PlanContext& context);

/// Reports each route whose health check comes from an app that changes its path. Until the proxy is
/// reloaded, it checks the new tasks at the old path.
void check_moved_health_paths(const backend::PlanContext& context);

/// Adds a route to `proxy` for each port that its `service_ports` selects, unless a route already has that
/// port.
void add_service_port_routes(model::Model& model, model::DeclId proxy, ProvenanceGraph* provenance);

/// Reports each `service_ports` that selects no port, and each listed app without a service port.
void check_service_ports(const model::Model& model, DiagnosticSink& sink);

/// Reports the labels of apps that configure marathon-lb, if the cluster has a proxy.
void check_marathon_lb_labels(const model::Model& model, DiagnosticSink& sink);

inline constexpr std::array model_rules = {checks::Rule{"service-ports", check_service_ports},
                                           checks::Rule{"marathon-lb-label", check_marathon_lb_labels}};

inline constexpr std::array<backend::PlanCheck, 2> plan_checks = {&check_renamed_ports,
                                                                  &check_moved_health_paths};

namespace honoured {
namespace field = schema::field;
inline constexpr std::array fields = {
    field::proxy::name,
    field::proxy::on,
    field::proxy::image,
    field::proxy::memory,
    field::proxy::cpus,
    field::proxy::network,
    field::proxy::port,
    field::proxy::route,
    field::proxy::service_ports,
    field::proxy::tls,
    field::proxy::vip,
    field::proxy::trusted_proxies,
    field::proxy::max_connections,
    field::proxy::max_client_connections,
    field::proxy::max_header_size,
    field::proxy::proxy_protocol,
    field::proxy::ipv6,
    field::proxy::stats,
    field::proxy::marathon_credentials,
    field::proxy::haproxy,
};
}  // namespace honoured

inline constexpr backend::Backend backend = {
    .name = "haproxy",
    .summary = "HAProxy configurations",
    .honours = honoured::fields,
    .emit = &emit,
    .check = &check,
    .claims = &backend::claims_all<schema::BlockType::proxy>,
    .plan_checks = plan_checks,
    .checksum_line = checksum_prefix,
    .rules = model_rules,
    .expand = &add_services,
};

}  // namespace herdc::haproxy
