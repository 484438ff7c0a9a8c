#pragma once

#include "compiler/backend/registry.h"

namespace herdc::runbook {

/// RUNBOOK.md: what runs where, where its data lies, and what to do on a bad day, with this cluster's own
/// names.
void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink);

inline constexpr backend::Backend backend = {
    .name = "runbook",
    .summary = "a page for whoever is called at night",
    .honours = {},
    .emit = &emit,
};

}  // namespace herdc::runbook
