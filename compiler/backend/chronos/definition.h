#pragma once

#include <map>

#include "compiler/formats/artifact/document.h"
#include "compiler/images/contexts.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::chronos {

/// The jobs that must succeed before a job runs, by name. Each is the edge of an `after` or `before` entry.
using Parents = std::map<std::string, const model::Edge*>;

/// Returns the parents of every job on a scheduler that has any.
std::map<model::DeclId, Parents> parents_by_job(const model::Model& model);

/// Builds the definition of a job for Chronos' API, and reports everything that Chronos would reject, ignore
/// or misinterpret. The document is incomplete after an error. Source: Chronos 3.0.2 (7eff5e0),
/// `JobDeserializer.scala` and `MesosTaskBuilder.scala`.
artifact::Document build_job(const model::Model& model, const image::Contexts& images, model::DeclId job,
                             const Parents& parents, DiagnosticSink& sink);

}  // namespace herdc::chronos
