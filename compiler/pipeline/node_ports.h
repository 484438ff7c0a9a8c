#pragma once

#include <string>

#include "compiler/model/lock/lock.h"
#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::pipeline {

/// Returns the value of `Model::node_ports`, and adds new assignments to `lock` under the name `tree`.
///
/// A port keeps its number while that is in the range of its Kubernetes cluster. A new one gets the lowest
/// number that `lock` does not list: environments may share a Kubernetes cluster, and a removed app holds its
/// number until it is pruned. Reports clusters without `nodes` or without a free number. The model may have
/// errors.
decltype(model::Model::node_ports) assign_node_ports(const model::Model& model, const std::string& tree,
                                                     sema::Lock& lock, DiagnosticSink& sink);

}  // namespace herdc::pipeline
