#pragma once

#include "compiler/frontend/eval/evaluator.h"
#include "compiler/model/model.h"

namespace herdc::sema {

/// Replaces the `env` of a service, a job or an app.
void set_env(model::Declaration& workload, model::Value env);

/// Adds an environment variable for each entry of a container's `settings`, named as its image's
/// `settings_env` specifies. Later phases thus apply the rules for `env` to them.
///
/// Reports settings that the image does not accept or manages itself, and those whose variable is already
/// set. Requires `model.dockerfile_bases`.
void add_settings_to_env(Evaluator& ev, model::Model& model);

}  // namespace herdc::sema
