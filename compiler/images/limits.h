#pragma once

#include <string>

#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::image {

/// Formats a size for Docker without rounding: "2g", "1536m", "100b".
std::string docker_size(model::Bytes size);

/// Reports the values of a service or an app that are outside Docker's ranges, and a `stop_timeout` that is
/// not a whole number of seconds.
void check_limits(const model::Declaration& declaration, DiagnosticSink& sink);

}  // namespace herdc::image
