#pragma once

#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

/// Checks `allow` statements against the reported diagnostics.
namespace herdc::pipeline {

/// Warns about suppressions whose `until` date has passed.
void report_expired_suppressions(DiagnosticSink& sink);
/// Reports suppressions of codes that do not exist. Call after all checks, so that it can suggest the
/// intended code.
void report_unknown_codes(const SourceMap& sources, DiagnosticSink& sink);
/// Warns about suppressions that match no diagnostic. Call only if all phases ran without errors.
void report_unused_suppressions(const SourceMap& sources, DiagnosticSink& sink);

/// Returns the suppressions of plan checks, with one entry for each declaration of `model` that has one.
std::vector<model::PlanSuppression> find_plan_suppressions(const model::Model& model,
                                                           const DiagnosticSink& sink);

}  // namespace herdc::pipeline
