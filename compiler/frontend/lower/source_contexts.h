#pragma once

#include "compiler/model/model.h"
#include "compiler/support/base/file_system.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::sema {

/// Fills `Model::source_contexts` for the images in use. Reports a context that cannot be listed, and marks
/// its image as invalid.
void add_source_contexts(model::Model& model, const FileSystem& project, DiagnosticSink& sink);

}  // namespace herdc::sema
