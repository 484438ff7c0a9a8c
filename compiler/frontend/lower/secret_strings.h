#pragma once

#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::sema {

/// Converts each `SecretString` in `value`, the value of `field` in `owner`, to a template; see
/// model/secret_strings.h. Reports an error and returns false if one is in a field that takes no templates.
bool lower_secret_strings(model::Value& value, schema::FieldId field, const model::Declaration& owner,
                          DiagnosticSink& sink);

}  // namespace herdc::sema
