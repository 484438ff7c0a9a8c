#pragma once

#include "compiler/frontend/syntax/ast.h"
#include "compiler/model/value.h"

namespace herdc::sema {

enum class ArithmeticError { wrong_operands, inexact, division_by_zero };
using ArithmeticResult = std::variant<model::Value::Data, ArithmeticError>;

/// Applies `+`, `-`, `*` or `/` to numbers, sizes and durations, or `<`, `<=`, `>` or `>=` to those and to
/// strings.
///
/// Never mixes units and never rounds: a result that would need rounding or that overflows is `inexact`.
ArithmeticResult apply_operator(ast::Operator op, const model::Value& left, const model::Value& right);

}  // namespace herdc::sema
