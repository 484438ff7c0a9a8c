#pragma once

#include "compiler/backend/engine.h"
#include "compiler/backend/nomad/clients.h"
#include "compiler/backend/registry.h"

namespace herdc::nomad {

/// Generates the files in nomad/.
void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink);

/// Returns whether `declaration` belongs to Nomad.
bool claims(const model::Model& model, const model::Declaration& declaration);

extern const backend::Engine engine;

inline constexpr backend::Backend backend = {
    .name = "nomad",
    .summary = "Nomad jobs, a script that launches them, and the configuration of Nomad clients",
    .honours = client_fields,
    .emit = &emit,
    .check = &check_clients,
    .state = &client_state,
    .claims = &claims,
    .engine = &engine,
};

}  // namespace herdc::nomad
