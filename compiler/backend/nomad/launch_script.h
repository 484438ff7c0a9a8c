#pragma once

#include <vector>

#include "compiler/backend/api/backend.h"

namespace herdc::nomad {

/// Generates nomad/launch.sh for the Nomad services `schedulers` and the apps and jobs in `order`. Reports a
/// service whose API the script cannot reach.
void add_launcher(const backend::Input& input, const std::vector<model::DeclId>& schedulers,
                  const std::vector<model::DeclId>& order, artifact::Tree& tree, DiagnosticSink& sink);

}  // namespace herdc::nomad
