#pragma once

#include <string>

#include "compiler/frontend/eval/evaluator.h"

/// Evaluates names: loop variables, lets, params, outputs, declarations and the built-in names such as
/// `self`.
namespace herdc::sema {

/// Evaluates the bare name `name`, written at `span`.
///
/// Searches the loop variables, the enclosing blocks, the module and the built-in names, in this order. An
/// unknown name gives an empty result; name resolution has reported it.
EvalResult look_up(Evaluator& ev, const std::string& name, Span span, const Frame& frame);

/// Evaluates the symbol `entry`, which is called `name` and defined in `scope`, for a reference at `span` in
/// `frame`. Reports an error if the symbol is not a value.
EvalResult evaluate_symbol(Evaluator& ev, const NameEntry& entry, const std::string& name, const Frame& scope,
                           Span span, const Frame& frame);

/// Returns a reference to the instance of `member`, or a map of references for a collection. Reports an error
/// if the member was removed or its `if` is false.
EvalResult evaluate_member(Evaluator& ev, Member& member, Span span, const Frame& frame);

/// Evaluates a `let` or `output` that is defined in `scope`, for a reference at `span`.
EvalResult evaluate_binding(Evaluator& ev, const ast::Binding& binding, const Frame& scope, Span span);

/// Evaluates a param that is defined in `scope`, for a reference at `span`. Applies the assignments of all
/// layers or else the default, converts the value to the param's type, and reports an error if it has none.
EvalResult evaluate_param(Evaluator& ev, const ast::Param& param, const Frame& scope, Span span);

/// Evaluates a `let` or `output` of an instance even if it is unused, so that its errors are found. Also
/// reports an output that varies by host or contains a secret.
EvalResult check_binding(Evaluator& ev, const ast::Binding& binding, const Frame& scope);

/// Evaluates all params of `id`, including unused ones.
void check_params(Evaluator& ev, DeclId id);

/// Evaluates all top-level lets and params of the project, including unused ones.
void check_top_level_values(Evaluator& ev);

}  // namespace herdc::sema
