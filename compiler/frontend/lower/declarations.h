#pragma once

#include <vector>

#include "compiler/frontend/eval/evaluator.h"
#include "compiler/model/model.h"

namespace herdc::sema {

/// Evaluates the fields and outputs of every instance except trials, and returns them under the same ids.
///
/// Reports missing required fields and values that must not vary by host. A declaration with an error is not
/// `valid`.
IdVector<DeclId, model::Declaration> lower_declarations(Evaluator& ev);

/// Returns the fields and entries that are removed from `instance`, lowest layer first.
std::vector<model::RemovedField> removed_fields(const Instance& instance);

}  // namespace herdc::sema
