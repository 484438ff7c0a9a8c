#pragma once

#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::sema {

/// Declares a stored `secret` for each name in a `secret_env`, such as `api-token` for "API_TOKEN", and adds
/// the variable to `env`. Later phases thus see only the long form. Equal names share one secret.
///
/// Reports a variable that is already set, and a secret's name that is invalid or already declared. Like
/// `declare_inline_bases`, it must be called after the evaluation.
void declare_secret_variables(model::Model& model, DiagnosticSink& sink);

}  // namespace herdc::sema
