#pragma once

#include "compiler/backend/api/backend.h"

/// The apps and jobs that run on Nomad.
namespace herdc::nomad {

/// Generates nomad/NAME.json for each app and job, and nomad/launch.sh if the cluster has a Nomad service.
void emit_jobs(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink);

/// Reports what `emit_jobs` would report for the valid apps and jobs of a model that has errors.
void check_jobs(const model::Model& model, DiagnosticSink& sink);

/// Appends a resource for each app and job, for `herdc plan`.
void job_state(const backend::Input& input, const backend::TreeDiff& compared, backend::State& state);

/// Returns the kinds of the resources that `job_state` produces.
backend::ResourceKind app_kind();
backend::ResourceKind job_kind();

/// Warns if the clients have no room for the tasks of an app, for its upgrade, or for all apps together.
void check_capacity(const model::Model& model, DiagnosticSink& sink);

}  // namespace herdc::nomad
