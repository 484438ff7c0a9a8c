#pragma once

#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::sema {

/// Gives each string with a secret in `value`, which is that of a field of `owner`, the form that
/// model/secret_strings.h describes. Returns false after reporting one where it cannot be assembled.
bool lower_secret_strings(model::Value& value, schema::FieldId field, const model::Declaration& owner,
                          DiagnosticSink& sink);

}  // namespace herdc::sema
