#pragma once

#include <string>

#include "compiler/support/base/result.h"

namespace herdc::cli {

/// Asks for the value of a secret on the terminal, without echo. Returns "" after an interrupt. Fails if the
/// terminal may have dropped a part of the answer, or if that has several lines.
Result<std::string> ask_for_secret(const std::string& name);

}  // namespace herdc::cli
