#pragma once

#include <array>

#include "compiler/backend/api/backend.h"

/// Pools of Nomad clients, and the script that creates the secrets of the servers.
namespace herdc::nomad {

/// Generates slaves/POOL/client.json and provision.sh for each pool, and nomad/keys.sh.
void emit_clients(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink);

/// Reports what `emit_clients` would report for the valid pools of a model that has errors.
void check_clients(const model::Model& model, DiagnosticSink& sink);

/// Appends a resource of the kind "slaves" for each client, for `herdc plan`.
void client_state(const backend::Input& input, const backend::TreeDiff& compared, backend::State& state);

/// The fields of a pool that apply to Nomad clients. Other backends use `mac`, `directories` and `ssh`.
inline constexpr std::array client_fields = {
    schema::field::slaves::hosts,       schema::field::slaves::address,
    schema::field::slaves::mac,         schema::field::slaves::ssh,
    schema::field::slaves::directories, schema::field::slaves::masters,
    schema::field::slaves::package,     schema::field::slaves::attributes,
    schema::field::slaves::nomad,       schema::field::slaves::env,
    schema::field::slaves::secrets,     schema::field::slaves::tasks_allow_from,
};

}  // namespace herdc::nomad
