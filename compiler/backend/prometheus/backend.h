#pragma once

#include "compiler/backend/api/backend.h"

/// Generates the parts of the alerts that depend on the cluster. stdlib/prometheus/ has all others, and
/// docs/reference/alerts.md describes how they fit together.
namespace herdc::prometheus {

/// Completes the rules of the service with `alerts`, and adds the reports of the hosts and the tests.
/// The Docker backend must have added its files to `tree`.
void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink);

inline constexpr backend::Backend backend = {
    .name = "prometheus",
    .summary = "Alerting rules, their inhibitions and their tests",
    .honours = {},
    .emit = &emit,
};

}  // namespace herdc::prometheus
