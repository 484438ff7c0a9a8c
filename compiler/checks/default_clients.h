#pragma once

#include <set>

#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::checks {

/// Warns about each port in `own_files` that admits the cluster by default, but has no client there, and so
/// is probably meant for others. Requires a model without errors.
void report_unused_ports(const model::Model& model, const std::set<FileId>& own_files, DiagnosticSink& sink);

}  // namespace herdc::checks
