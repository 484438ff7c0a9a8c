#pragma once

#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"
#include "compiler/support/source/source_map.h"

namespace herdc::checks {

/// Reads the secrets file of the model's environment without decrypting it, and sets `Model::secret_versions`
/// and `Model::secret_key_id`. Reports an invalid file, missing and unused values, and mixed keys.
void read_stored_secrets(model::Model& model, const FileSystem& project, SourceMap& sources,
                         DiagnosticSink& sink);

/// Warns if the environments of the two models have the same key, as after copying a secrets file.
void check_shared_key(const model::Model& model, const model::Model& other, DiagnosticSink& sink);

}  // namespace herdc::checks
