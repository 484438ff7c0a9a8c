#pragma once

#include "compiler/pipeline/compile.h"
#include "compiler/support/diagnostics/render_text.h"
#include "tools/deploy/planner/scope.h"

/// The diagnostics of `herdc plan` in a deployment.
namespace herdc::deploy {

/// The compilation that is being deployed, and the settings for checking it.
struct Target {
  const pipeline::Compilation& compilation;
  const pipeline::Cluster& cluster;
  diagnostics::TextStyle style = {};
};

/// A rendered diagnostic.
struct Finding {
  std::string text;
  bool is_error = false;

  bool operator==(const Finding&) const = default;
};

/// Renders the diagnostics of `sink`, whose spans are in `compilation`, unless `overrides` skips their check.
void add_findings(DiagnosticSink& sink, const pipeline::Compilation& compilation, const Target& target,
                  const Overrides& overrides, std::vector<Finding>& findings);

}  // namespace herdc::deploy
