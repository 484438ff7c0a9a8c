#pragma once

#include "compiler/frontend/eval/evaluator.h"

namespace herdc::sema {

/// Applies a binary operator other than `and` and `or`, for the expression at `span`. Reports operands of the
/// wrong type, inexact results and division by zero.
EvalResult evaluate_binary(Evaluator& ev, ast::Operator op, const Value& left, const Value& right, Span span,
                           const Frame& frame);

/// Implements `==`. Integers and decimals compare by value, and a host equals its name. Exhausts the budget
/// if `left` has more elements than the `compared` limit.
bool values_equal(Evaluator& ev, const Value& left, const Value& right);

/// Returns whether `value` is or contains a secret. Examines at most as many elements as the `compared`
/// limit.
bool contains_secret(Evaluator& ev, const Value& value);

/// Returns the source form of an operator, such as "+" or "and".
std::string_view spelling(ast::Operator op);

}  // namespace herdc::sema
