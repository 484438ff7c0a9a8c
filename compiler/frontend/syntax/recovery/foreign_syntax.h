#pragma once

#include "compiler/frontend/syntax/reporter.h"

/// Errors for the syntax of other languages: operators, quotes, comments, and pasted configuration files.
namespace herdc::syntax {

/// Reports a single error and returns true if the whole file is YAML, JSON or a Dockerfile. Parsing it would
/// produce an error for every line.
bool report_other_language(Reporter& reporter);

}  // namespace herdc::syntax
