#pragma once

#include <string>
#include <vector>

#include "compiler/frontend/eval/evaluator.h"

namespace herdc::sema {

/// Evaluates a chain of member accesses and subscripts, such as `web.ports.http` or `hosts[0].name`.
///
/// Reading from another instance records a dependency on it. Reports an error for an unknown or private
/// member, for a missing element, and for a value that varies over hosts other than the reader's.
///
/// Applies at most `max_steps` steps, but always those that `std`, `environment` or a package need.
EvalResult evaluate_access(Evaluator& ev, const ast::Access& access, const Frame& frame,
                           std::size_t max_steps = SIZE_MAX);

/// Reports that `object`, a noun phrase, has no member `name`, and suggests one of `candidates`. Returns an
/// empty result.
EvalResult report_unknown_member(Evaluator& ev, std::string_view object, const std::string& name,
                                 const std::vector<std::string>& candidates, Span span, const Frame& frame);

}  // namespace herdc::sema
