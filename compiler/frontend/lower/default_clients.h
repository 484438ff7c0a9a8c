#pragma once

#include "compiler/frontend/eval/evaluator.h"
#include "compiler/model/model.h"

namespace herdc::sema {

/// Sets `allow_from = "cluster"` on each published port that has no `allow_from`, in the services whose image
/// is `unauthenticated`. Requires `model.dockerfile_bases`.
void restrict_unauthenticated_ports(Evaluator& ev, model::Model& model);

}  // namespace herdc::sema
