#pragma once

#include <array>

#include "compiler/backend/api/backend.h"
#include "compiler/backend/pxe/installation.h"

namespace herdc::pxe {

/// Adds the services that run the `pxe` block to `model`, which may have errors.
void add_service(model::Model& model, const backend::Engines& engines, ProvenanceGraph* provenance);

/// Reports the errors of `emit` for a model that has other errors.
void check(const model::Model& model, const backend::Engines& engines, DiagnosticSink& sink);

/// Adds `pxe/` to `tree` if the cluster has a `pxe` block.
void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink);

inline constexpr std::array honoured_fields = {
    schema::field::pxe::name,
    schema::field::pxe::on,
    schema::field::pxe::image,
    schema::field::pxe::memory,
    schema::field::pxe::cpus,
    schema::field::pxe::source,
    schema::field::pxe::refresh,
    schema::field::pxe::log,
    schema::field::pxe::docker_flags,
    schema::field::pxe::port,
    schema::field::machines::os,
    schema::field::machines::firmware,
    schema::field::machines::disk,
    schema::field::machines::ssh_keys,
    schema::field::machines::install_generation,
    schema::field::machines::kernel_args,
    schema::field::slaves::os,
    schema::field::slaves::firmware,
    schema::field::slaves::disk,
    schema::field::slaves::ssh_keys,
    schema::field::slaves::install_generation,
    schema::field::slaves::kernel_args,
};

inline constexpr std::array<backend::PlanCheck, 1> plan_checks = {&check_erased_disks};

inline constexpr backend::Backend backend = {
    .name = "pxe",
    .summary = "iPXE scripts and the installer of host images",
    .honours = honoured_fields,
    .emit = &emit,
    .check = &check,
    .state = &installation_state,
    .claims = &backend::claims_all<schema::BlockType::pxe>,
    .resource_kinds = installation_kinds,
    .plan_checks = plan_checks,
    .expand = &add_service,
    .needs_block = schema::BlockType::pxe,
};

}  // namespace herdc::pxe
