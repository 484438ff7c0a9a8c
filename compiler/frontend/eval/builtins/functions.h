#pragma once

#include "compiler/frontend/eval/evaluator.h"

namespace herdc::sema {

/// Evaluates the call of a built-in function at `span`, and reports arguments of the wrong type.
///
/// An unknown function or a wrong number of arguments gives an empty result; name resolution has reported it,
/// based on the signatures in `compiler/frontend/resolve/functions.h`.
EvalResult evaluate_call(Evaluator& ev, const ast::Call& call, Span span, const Frame& frame);

}  // namespace herdc::sema
