#pragma once

#include <set>
#include <string>

#include "compiler/frontend/eval/evaluator.h"

/// Creates instances from declarations by evaluating their headers: `for`, `if` and `from`.
namespace herdc::sema {

/// Creates the instances of all declarations in the project and its libraries. Call it once, before
/// evaluating fields.
///
/// Also checks the targets of `change` and `remove`, and evaluates each unused component in a trial instance.
void instantiate_program(Evaluator& ev);

/// Evaluates the header of `member` and creates its instances, unless that is done already. Returns false
/// after reporting at `span` that the header depends on itself.
bool evaluate_header(Evaluator& ev, Member& member, Span span);

/// Creates a trial instance for a `test` block. Returns an invalid id if the instance limit is exceeded.
DeclId instantiate_test(Evaluator& ev, const BlockDecl& test);

/// Returns the names of the generated directories of all clusters in all environments.
std::set<std::string> tree_names(Evaluator& ev);

}  // namespace herdc::sema
