#include <array>

#include "compiler/eval/builtins/given.h"

namespace herdc::sema {
namespace {

EvalResult exists_form(Evaluator& evaluator, const Frame& frame, const ast::Call& call, Span) {
  return evaluator.evaluate_exists(call.arguments[0], frame);
}
EvalResult at_form(Evaluator& evaluator, const Frame& frame, const ast::Call& call, Span) {
  return evaluator.evaluate_at(call.arguments[0], call.arguments[1], frame);
}
EvalResult unordered_form(Evaluator& evaluator, const Frame& frame, const ast::Call& call, Span) {
  return evaluator.evaluate_unordered(call.arguments[0], frame);
}

EvalResult artifact_form(Evaluator& evaluator, const Frame& frame, const ast::Call& call, Span span) {
  return evaluator.evaluate_artifact(call.arguments[0], span, frame);
}

constexpr std::array special_table = {
    Builtin{"exists", nullptr, exists_form},
    Builtin{"at", nullptr, at_form},
    Builtin{"artifact", nullptr, artifact_form},
    Builtin{"unordered", nullptr, unordered_form},
};

}  // namespace

std::span<const Builtin> special_forms() {
  return special_table;
}

}  // namespace herdc::sema
