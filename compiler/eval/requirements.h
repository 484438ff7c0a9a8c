#pragma once

#include "compiler/eval/evaluator.h"

namespace herdc::sema {

/// Every `require`: of blocks and of the components they are made from, of the project, then of policies.
/// What does not hold is reported with the values of its parts. What reads something that is wrong already is
/// silent, and so are all policies when anything is.
void check_requirements(Evaluator& evaluator, const SymbolTable& outline, const model::Model& model,
                        DiagnosticSink& sink);

/// What of the requirements of one test does not hold; the reports are taken out of the sink.
std::vector<diagnostics::Diagnostic> run_test(Evaluator& evaluator, const SymbolTable& outline,
                                              const TestBlock& test, const model::Model& model,
                                              DiagnosticSink& sink);

}  // namespace herdc::sema
