#pragma once

#include <functional>

#include "compiler/frontend/eval/evaluator.h"
#include "compiler/model/model.h"

namespace herdc::sema {

/// Fills `model.edges`, unsorted. Leaves it empty if the budget is exhausted.
///
/// Edges come from the reads of each declaration's fields, and from the images that a Dockerfile names. A
/// service also starts after the services that its images and volumes read. No start order crosses clusters.
void add_edges(Evaluator& ev, model::Model& model);

/// Returns how many other declarations `id` has read. This is a lower limit for its number of edges, known as
/// soon as `id` is evaluated.
std::size_t count_dependencies(const Evaluator& ev, DeclId id);

/// Marks each declaration as `in_use` that a used one depends on, following only targets that satisfy
/// `follow`.
void mark_reachable(model::Model& model, const std::function<bool(DeclId)>& follow);

}  // namespace herdc::sema
