#pragma once

#include "compiler/frontend/eval/evaluator.h"

/// Evaluates the built-in functions that control how their arguments are evaluated.
namespace herdc::sema {

/// Evaluates `unordered(expr)`, whose reads do not affect the start order.
EvalResult evaluate_unordered(Evaluator& ev, const ast::Expr& expr, const Frame& frame);

/// Evaluates `at(expr, host)`: the value that `expr` has on one host.
EvalResult evaluate_at(Evaluator& ev, const ast::Expr& expr, const ast::Expr& host, const Frame& frame);

/// Evaluates `exists(expr)`, where `expr` is the path of a declaration. Evaluates headers but no fields.
EvalResult evaluate_exists(Evaluator& ev, const ast::Expr& expr, const Frame& frame);

/// Evaluates `artifact(path)` at `span`: a map with the `text`, `mode` and `lines` of a generated file.
EvalResult evaluate_artifact(Evaluator& ev, const ast::Expr& path, Span span, const Frame& frame);

/// Evaluates `template("file")`: the text of the file as a string in the scope of the call.
EvalResult evaluate_template(Evaluator& ev, const ast::Call& call, const Frame& frame);

}  // namespace herdc::sema
