#pragma once

#include "compiler/backend/engine.h"
#include "compiler/backend/registry.h"

namespace herdc::kubernetes {

/// Generates the files in kubernetes/.
void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink);

/// Returns whether `declaration` belongs to Kubernetes.
bool claims(const model::Model& model, const model::Declaration& declaration);

extern const backend::Engine engine;

inline constexpr backend::Backend backend = {
    .name = "kubernetes",
    .summary = "Kubernetes manifests and a script that applies them",
    .honours = {},
    .emit = &emit,
    .claims = &claims,
    .engine = &engine,
};

}  // namespace herdc::kubernetes
