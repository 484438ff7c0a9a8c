#pragma once

#include "compiler/backend/marathon/draft.h"

namespace herdc::marathon {

Surroundings surroundings_of(const model::Model& model, const image::Contexts& images);

/// model → document: an app as Marathon's API takes it, every default that matters written out. Reports what
/// Marathon would refuse, or would take for something else.
Draft decide(const Surroundings& surroundings, model::DeclId app, DiagnosticSink& sink);

}  // namespace herdc::marathon
