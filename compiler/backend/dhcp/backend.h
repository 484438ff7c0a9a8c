#pragma once

#include <array>

#include "compiler/backend/api/backend.h"

namespace herdc::dhcp {

/// Adds the service that runs the `dhcp` block to `model`, which may have errors.
void add_service(model::Model& model, const backend::Engines& engines, ProvenanceGraph* provenance);

/// Adds `dhcp/` to `tree` if the cluster has a `dhcp` block.
void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink);

/// Reports what `emit` would report for a valid `dhcp` block in a model that has errors.
void check(const model::Model& model, const backend::Engines& engines, DiagnosticSink& sink);

/// Warns about addresses that move into or out of a server's pool to another owner, which does not know
/// their leases. Reports at most one warning for each dynamic range and each group of hosts.
void check_moved_addresses(const backend::PlanContext& context);

/// Warns about each server that is replaced or reinstalled while there is a dynamic range.
void check_lost_leases(const backend::PlanContext& context);

inline constexpr std::array<backend::PlanCheck, 2> plan_checks = {&check_moved_addresses, &check_lost_leases};

inline constexpr std::array honoured_fields = {
    schema::field::dhcp::name,         schema::field::dhcp::on,
    schema::field::dhcp::image,        schema::field::dhcp::memory,
    schema::field::dhcp::cpus,         schema::field::dhcp::source,
    schema::field::dhcp::refresh,      schema::field::dhcp::log,
    schema::field::dhcp::docker_flags, schema::field::dhcp::lease_time,
    schema::field::dhcp::kea,          schema::field::network::gateway,
    schema::field::network::dynamic,   schema::field::network::upstream_dns,
    schema::field::network::ntp,       schema::field::network::kea,
};

inline constexpr backend::Backend backend = {
    .name = "dhcp",
    .summary = "Kea configuration",
    .honours = honoured_fields,
    .emit = &emit,
    .check = &check,
    .claims = &backend::claims_all<schema::BlockType::dhcp>,
    .plan_checks = plan_checks,
    .expand = &add_service,
};

}  // namespace herdc::dhcp
