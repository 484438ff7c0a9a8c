#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/backend/api/backend.h"

/// The list of all backends, and the functions that run each of them.
namespace herdc::backend {

/// Returns all backends, in the order in which they run.
std::span<const Backend> all();

/// Returns the engines of all backends.
const Engines& engines();

/// Runs the `expand` of every backend. Call it after lowering and before the checks.
void expand(model::Model& model, ProvenanceGraph* provenance);

/// Returns the numbers that the schedulers open on their nodes for the proxies, and adds new ones to `locked`
/// under the name `tree`. The model may have errors.
NodePorts assign_node_ports(const model::Model& model, const std::string& tree, LockedPorts& locked,
                            DiagnosticSink& sink);

/// Runs every backend and returns the generated files. Their paths are validated when they are written.
artifact::Tree emit(const Input& input, DiagnosticSink& sink);

/// Runs the `check` of every backend. This replaces `emit` if the model has errors.
void check(const model::Model& model, DiagnosticSink& sink);

/// Warns about each field that the source sets but `backends` would ignore (HERD5001).
///
/// Every backend that claims a declaration must honour the field. Declarations that no backend claims, such
/// as the cluster, volumes and secrets, hold shared settings: there it is enough that one backend honours the
/// field. Fields that the schema marks as `compiled` are used by the compiler itself and are exempt.
void report_ignored_fields(std::span<const Backend> backends, const model::Model& model,
                           DiagnosticSink& sink);

/// Returns the resources of all backends.
State state(const Input& input, const TreeDiff& compared);

/// Returns the resource kinds of all backends, sorted by `summary_rank`.
const std::vector<const ResourceKind*>& resource_kinds();

/// Returns the kind of `resource`. It is an internal error if no backend declares that kind.
const ResourceKind& kind_of(const Resource& resource);

/// Returns whether `line` starts with the `checksum_line` of a backend.
bool is_checksum_line(std::string_view line);

}  // namespace herdc::backend
