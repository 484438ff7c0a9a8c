#pragma once

#include "compiler/eval/evaluator.h"

/// What the operators of the language do with values.
namespace herdc::sema {

/// The result, or nothing after one diagnostic.
EvalResult combine(Evaluator& evaluator, ast::Operator op, const Value& left, const Value& right, Span span,
                   const Frame& frame);

/// Numbers compare by value, hosts with their names.
bool equal(Evaluator& evaluator, const Value& left, const Value& right);

/// As many parts are looked at as may be compared.
bool holds_secret(Evaluator& evaluator, const Value& value);

}  // namespace herdc::sema
