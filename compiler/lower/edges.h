#pragma once

#include "compiler/eval/evaluator.h"

namespace herdc::sema {

/// Fills `model.edges`, unsorted: why declarations need each other. From what the values of each have read,
/// from what Dockerfiles of the user's own name, and, for the start order, from what a service uses reads in
/// turn.
void add_edges(Evaluator& evaluator, model::Model& model);

/// Returns how many other declarations `id` has read. This is a lower limit for its number of edges, known as
/// soon as `id` is evaluated.
std::size_t count_dependencies(const Evaluator& evaluator, DeclId id);

/// By the paths of both ends, so that the order of declarations does not show.
void sort_edges(model::Model& model);

}  // namespace herdc::sema
