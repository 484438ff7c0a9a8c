#pragma once

#include "compiler/frontend/eval/evaluator.h"
#include "compiler/model/model.h"

namespace herdc::sema {

/// Sets the missing `on` of each app and job to the only scheduler of its cluster, and validates the `on` of
/// apps. Reports a missing or ambiguous choice, and marks the declaration as invalid.
void select_schedulers(Evaluator& ev, model::Model& model);

}  // namespace herdc::sema
