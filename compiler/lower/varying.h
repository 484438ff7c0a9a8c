#pragma once

#include "compiler/diagnostics/sink.h"
#include "compiler/model/value.h"

namespace herdc::sema {

/// A value that differs from host to host is accepted where the innermost field that holds it says so. False
/// after a diagnostic.
bool refuse_varying(const model::Value& value, const schema::Field& row, DiagnosticSink& sink);

}  // namespace herdc::sema
