#pragma once

#include "compiler/backend/api/engine.h"

namespace herdc::marathon {

/// Implements `Engine::discover`. The API is on the port `http` of `scheduler`, or else on its first port.
backend::Discovery discover(const model::Model& model, model::DeclId scheduler, model::PortView port);

}  // namespace herdc::marathon
