#pragma once

#include <optional>
#include <vector>

#include "compiler/backend/marathon/launch_script.h"
#include "compiler/diagnostics/sink.h"
#include "compiler/model/model.h"

namespace herdc::marathon {

/// Where one answers. Reports a service that has no port for it.
Marathon marathon_at(const model::Model& model, model::DeclId service, DiagnosticSink& sink);

/// The one of `all` that runs an app; not valid when there is none. Reports what is unclear.
model::DeclId marathon_for(const model::Model& model, const std::vector<model::DeclId>& all,
                           model::DeclId app, DiagnosticSink& sink);

/// An app cannot wait for what another Marathon runs.
void check_order(const model::Model& model, const std::vector<model::DeclId>& all, model::DeclId app,
                 DiagnosticSink& sink);

}  // namespace herdc::marathon
