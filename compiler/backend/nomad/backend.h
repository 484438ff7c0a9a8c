#pragma once

#include <array>

#include "compiler/backend/api/backend.h"
#include "compiler/backend/api/engine.h"
#include "compiler/backend/nomad/clients.h"
#include "compiler/backend/nomad/jobs.h"

namespace herdc::nomad {

/// Generates the files in nomad/, and those in slaves/ for each pool of Nomad clients.
void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink);

/// Reports what `emit` would report for the valid declarations of a model that has errors.
void check(const model::Model& model, const backend::Engines& engines, DiagnosticSink& sink);

/// Appends the resources of this backend, for `herdc plan`.
void state(const backend::Input& input, const backend::TreeDiff& compared, backend::State& state);

/// Returns whether `declaration` belongs to Nomad.
bool claims(const model::Model& model, const model::Declaration& declaration);

extern const backend::Engine engine;

/// The kinds of the resources that `state` produces.
extern const std::array<backend::ResourceKind, 2> resource_kinds;

inline constexpr std::array model_rules = {checks::Rule{"nomad-capacity", check_capacity}};

inline constexpr backend::Backend backend = {
    .name = "nomad",
    .summary = "Nomad jobs, a script that launches them, and the configuration of Nomad clients",
    .honours = client_fields,
    .emit = &emit,
    .check = &check,
    .state = &state,
    .claims = &claims,
    .resource_kinds = resource_kinds,
    .rules = model_rules,
    .engine = &engine,
    .provisions_agents = true,
};

}  // namespace herdc::nomad
