#pragma once

#include <vector>

#include "compiler/frontend/eval/evaluator.h"

namespace herdc::sema {

/// Calls `compute` once for each of `hosts`, with `host` bound to it, and combines the results into one
/// value.
///
/// Equal results collapse into one, and containers of the same shape are combined element by element, so a
/// `model::PerHost` table appears only at the innermost values that differ. Returns an empty result if any
/// call does, or if `hosts` is empty. `hosts` must be those of the current host domain.
EvalResult on_each_host(Evaluator& ev, const std::vector<HostId>& hosts, const Evaluator::Compute& compute);

}  // namespace herdc::sema
