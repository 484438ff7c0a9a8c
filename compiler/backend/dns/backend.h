#pragma once

#include <array>

#include "compiler/backend/api/backend.h"

namespace herdc::dns {

/// Adds the service that runs the `dns` block to `model`, which may have errors.
void add_service(model::Model& model, const backend::Engines& engines, ProvenanceGraph* provenance);

/// Adds `dns/` to `tree` if the cluster has a `dns` block.
void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink);

inline constexpr std::array honoured_fields = {
    schema::field::dns::name,           schema::field::dns::on,
    schema::field::dns::image,          schema::field::dns::memory,
    schema::field::dns::cpus,           schema::field::dns::source,
    schema::field::dns::refresh,        schema::field::dns::log,
    schema::field::dns::docker_flags,   schema::field::dns::ttl,
    schema::field::dns::minimum_serial, schema::field::dns::record,
    schema::field::dns::bind,           schema::field::network::upstream_dns,
};

inline constexpr backend::Backend backend = {
    .name = "dns",
    .summary = "BIND configuration and zones",
    .honours = honoured_fields,
    .emit = &emit,
    .claims = &backend::claims_all<schema::BlockType::dns>,
    .expand = &add_service,
};

}  // namespace herdc::dns
