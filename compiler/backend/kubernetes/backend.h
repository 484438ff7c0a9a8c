#pragma once

#include <array>

#include "compiler/backend/api/backend.h"
#include "compiler/backend/api/engine.h"

namespace herdc::kubernetes {

/// Generates a directory of manifests for each `kubernetes` declaration, and the script that applies them.
void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink);

/// Reports what `emit` would report for the valid apps and jobs of a model that has errors.
void check(const model::Model& model, const backend::Engines& engines, DiagnosticSink& sink);

/// Appends a resource for each app and job, for `herdc plan`.
void state(const backend::Input& input, const backend::TreeDiff& compared, backend::State& state);

/// Returns whether `declaration` belongs to Kubernetes.
bool claims(const model::Model& model, const model::Declaration& declaration);

/// Reports changes to the persistent volumes of an app, which are immutable in a StatefulSet.
void check_claim_changes(const backend::PlanContext& context);

/// A port keeps its number while that is in the range of its Kubernetes cluster. A new one gets the lowest
/// number that `locked` does not list: environments may share a Kubernetes cluster, and a removed app holds
/// its number until it is pruned. Reports clusters without `nodes` or without a free number.
backend::NodePorts assign_node_ports(const model::Model& model, const std::string& tree,
                                     backend::LockedPorts& locked, DiagnosticSink& sink);

extern const backend::Engine engine;

/// The kinds of the resources that `state` produces: apps and jobs.
extern const std::array<backend::ResourceKind, 2> resource_kinds;

inline constexpr std::array<backend::PlanCheck, 1> plan_checks = {&check_claim_changes};

namespace honoured {
namespace field = schema::field;
inline constexpr std::array fields = {
    field::kubernetes::context,       field::kubernetes::namespace_,         field::kubernetes::nodes,
    field::kubernetes::architecture,  field::kubernetes::node_ports,         field::kubernetes::storage_class,
    field::kubernetes::ingress_class, field::kubernetes::image_pull_secrets, field::volume::size,
};
}  // namespace honoured

inline constexpr backend::Backend backend = {
    .name = "kubernetes",
    .summary = "Kubernetes manifests and a script that applies them",
    .honours = honoured::fields,
    .emit = &emit,
    .check = &check,
    .state = &state,
    .claims = &claims,
    .resource_kinds = resource_kinds,
    .plan_checks = plan_checks,
    .engine = &engine,
    .assign_ports = &assign_node_ports,
};

}  // namespace herdc::kubernetes
