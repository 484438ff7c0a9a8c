#pragma once

#include <array>

#include "compiler/backend/api/backend.h"
#include "compiler/backend/api/engine.h"

namespace herdc::chronos {

/// Generates a JSON definition for each job on Chronos, and the script that launches the jobs.
void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink);

/// Reports what `emit` would report for the valid jobs of a model that has errors.
void check(const model::Model& model, const backend::Engines& engines, DiagnosticSink& sink);

/// Appends a resource for each job, for `herdc plan`.
void state(const backend::Input& input, const backend::TreeDiff& compared, backend::State& state);

/// Returns whether `declaration` is a job whose `on` names a Chronos.
bool claims(const model::Model& model, const model::Declaration& declaration);

/// Reports two Chronos apps with the same jobs in ZooKeeper, which each launcher would prune from the other.
void check_shared_state(const model::Model& model, DiagnosticSink& sink);

/// Reports the variables with which the library's image would put a password into the process list.
void check_process_list(const model::Model& model, DiagnosticSink& sink);

inline constexpr std::array model_rules = {checks::Rule{"chronos-state", check_shared_state},
                                           checks::Rule{"chronos-process-list", check_process_list}};

/// The kinds of the resources that `state` produces.
extern const std::array<backend::ResourceKind, 1> resource_kinds;

extern const backend::Engine engine;

inline constexpr backend::Backend backend = {
    .name = "chronos",
    .summary = "Chronos job definitions and a script that launches them",
    .honours = {},
    .emit = &emit,
    .check = &check,
    .state = &state,
    .claims = &claims,
    .resource_kinds = resource_kinds,
    .rules = model_rules,
    .engine = &engine,
};

}  // namespace herdc::chronos
