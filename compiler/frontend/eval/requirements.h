#pragma once

#include <vector>

#include "compiler/frontend/eval/evaluator.h"

namespace herdc::sema {

/// Checks each `require` of the declarations, of the project and of the policies, in this order.
///
/// Reports a failed condition with the values of its subexpressions. Skips conditions that read an invalid
/// declaration, and skips all policies if an error has been reported before.
void check_requirements(Evaluator& ev, const model::Model& model);

/// Runs the requirements of `test` against `model` and the generated files.
///
/// Returns the diagnostics of the test instead of leaving them in the sink; none if it passes.
std::vector<diagnostics::Diagnostic> run_test(Evaluator& ev, const TestBlock& test, const model::Model& model,
                                              const Emitted& emitted);

}  // namespace herdc::sema
