#pragma once

#include <vector>

#include "compiler/backend/registry.h"

namespace herdc::nomad {

/// Generates nomad/launch.sh for the Nomad services `schedulers` and the apps and jobs in `order`. Reports a
/// service whose API the script cannot reach.
artifact::Artifact launch_script(const backend::Input& input, const std::vector<model::DeclId>& schedulers,
                                 const std::vector<model::DeclId>& order, DiagnosticSink& sink);

}  // namespace herdc::nomad
