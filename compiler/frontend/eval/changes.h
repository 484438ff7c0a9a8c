#pragma once

#include <string_view>

#include "compiler/frontend/eval/evaluator.h"

/// Applies `change` and `remove` items from enclosing instances and from the environment.
namespace herdc::sema {

/// Appends the `change` blocks that target `id` to its layers.
///
/// In order of increasing precedence, these are the changes of its owners (innermost first), the
/// environment's `change every KIND`, and the environment's `change NAME`. Reports a field that one layer
/// sets twice.
void add_change_layers(Evaluator& ev, DeclId id);

/// Returns the `remove` that targets `decl` in `owner`, or null. A non-empty `key` selects one element of a
/// collection.
const Removal* find_removal(Evaluator& ev, const BlockDecl& decl, std::string_view key, DeclId owner);

/// Reports each `change` and `remove` in `body` whose target does not exist. `scope` is the instance that
/// `body` is a layer of; invalid for the environment. All instances must have been created.
void check_targets(Evaluator& ev, const BlockDecl& body, DeclId scope);

/// Reports each `remove` of a field or entry in the given layer of `id` that has no effect.
void check_removed_fields(Evaluator& ev, DeclId id, std::size_t layer);

}  // namespace herdc::sema
