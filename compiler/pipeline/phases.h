#pragma once

#include "compiler/pipeline/compile.h"

/// The phases of `compile`, in their order. docs/architecture.md has the input and the output of each.
namespace herdc::pipeline {

/// What all phases share. Each adds its result to `compilation`, and reports errors to `sink`.
struct Run {
  Compilation& compilation;
  const Inputs& inputs;
  DiagnosticSink& sink;
  const PhaseObserver& observe;
};

/// Parses the entry file, its imports and the modules of the standard library that those or `extra_modules`
/// name, and sets `Compilation::program`.
void load(const Run& run, const std::set<std::string>& extra_modules);

/// Reads herd.lock, starts `Compilation::session`, and resolves all names.
void resolve(const Run& run);

/// Evaluates the declarations, and adds a `Cluster` for each model.
void lower(const Run& run);

/// Adds to the model what the compiler and the backends derive, such as the service that runs a proxy.
void expand(Cluster& cluster, const Run& run);

/// Validates the model and runs the rules. If it is valid, also adds a service for each replica.
void check(Cluster& cluster, const Run& run);

/// Sets `Cluster::graph`. Returns false if the model is unfit for the later phases, because it has a cycle,
/// lacks its `cluster` block or has exceeded a limit.
bool build_graph(Cluster& cluster, const Run& run);

/// Sets `Cluster::third_party`, and checks those images and the Debian packages against herd.lock.
void check_pins(Cluster& cluster, const Run& run);

/// Generates the files of `cluster` in memory. After a blocking error, only runs the generators' checks.
void emit(Cluster& cluster, const Run& run);

/// Does what needs the results of all clusters: reports unused names and suppressions, and drops outdated
/// builds from the new herd.lock. `last` is the last phase that has run.
void conclude(Phase last, const Run& run);

}  // namespace herdc::pipeline
