#pragma once

#include <set>
#include <string>

#include "compiler/eval/evaluator.h"
#include "compiler/model/model.h"

namespace herdc::sema {

/// What one of several clusters is of the whole model: what it owns, and what of that which stands beside the
/// clusters it uses. Ids are the whole's. Reading another cluster brings no start order.
model::Model cluster_view(model::Model view, DeclId cluster, const Evaluator& evaluator);

/// A cluster has a tree of its own, and a name in it is of that tree. Values of another one can be read; what
/// it declares cannot be used, nor can its machines.
void refuse_other_clusters(const model::Model& whole, const Evaluator& evaluator, DiagnosticSink& sink);

/// With several clusters, what stands beside them is shared: other kinds have to say which one they belong
/// to.
void refuse_homeless(const SymbolTable& outline, DiagnosticSink& sink);

}  // namespace herdc::sema
