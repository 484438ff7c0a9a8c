#pragma once

#include "compiler/frontend/eval/evaluator.h"
#include "compiler/frontend/lower/lower.h"

namespace herdc::sema {

/// Checks that the project declares a cluster. If it has several, also checks that only kinds that clusters
/// can share are declared outside them.
void check_cluster_declarations(const SymbolTable& symbols, DiagnosticSink& sink);

/// Sets `result.clusters` and `result.combined` from `project`, the result of `build_model`.
///
/// The model of a cluster uses the declarations that it owns and the shared ones that it depends on. Reports
/// references to declarations or hosts of another cluster; reading their values is allowed.
void split_into_clusters(Evaluator& ev, model::Model project, Lowered& result);

}  // namespace herdc::sema
