#pragma once

#include <vector>

#include "compiler/backend/api/backend.h"
#include "compiler/linker/launch_script.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::marathon {

/// The name of the scheduler of a cluster that declares no Marathon, as in `topology::launchers_of`.
inline constexpr const char* external_marathon = "marathon";

/// Generates marathon/launch.sh for `apps`, which are in launch order. Reports a Marathon service whose API
/// the script cannot reach.
void add_launcher(const backend::Input& input, std::vector<runtime::Row> apps, artifact::Tree& tree,
                  DiagnosticSink& sink);

/// Reports dependencies of `app` that run on another Marathon.
void check_dependencies(const model::Model& model, const std::vector<model::DeclId>& all, model::DeclId app,
                        DiagnosticSink& sink);

}  // namespace herdc::marathon
