#pragma once

#include "compiler/diagnostics/sink.h"

/// What `allow` says, held against all that was reported.
namespace herdc::driver {

void report_expired_allowances(DiagnosticSink& sink);
void report_unknown_codes(const SourceMap& sources, DiagnosticSink& sink);
/// When nothing is wrong: a later phase may still give what they allow.
void report_unused_allowances(const SourceMap& sources, DiagnosticSink& sink);

}  // namespace herdc::driver
