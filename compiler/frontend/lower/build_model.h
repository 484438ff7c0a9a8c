#pragma once

#include "compiler/frontend/eval/evaluator.h"
#include "compiler/model/model.h"

namespace herdc::sema {

/// Builds the model of the whole project: declarations, hosts, input files and unsorted edges.
///
/// `instantiate_program` must have been called. Also checks emitted names and all requirements.
model::Model build_model(Evaluator& ev);

}  // namespace herdc::sema
