#pragma once

#include "compiler/frontend/load/program.h"
#include "compiler/model/model.h"
#include "compiler/support/base/file_system.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::sema {

/// Fills `Model::source_contexts` for the images in use. Reports a context that cannot be listed, and marks
/// its image as invalid.
void add_source_contexts(model::Model& model, const FileSystem& project, DiagnosticSink& sink);

/// Warns about each of those contexts that has a source of `program`, or herdc's settings. The fix edits the
/// ignore file, which is therefore added to `sources`.
void check_own_files(const model::Model& model, const Program& program, const FileSystem& project,
                     SourceMap& sources, DiagnosticSink& sink);

}  // namespace herdc::sema
