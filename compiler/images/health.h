#pragma once

#include <string>

#include "compiler/images/contexts.h"

namespace herdc::image {

/// Returns the HEALTHCHECK command of a workload's image or its nearest ancestor, or "" if there is none.
/// That of a third-party base is known if herd.lock records it.
std::string health_command(const model::Model& model, const Contexts& images,
                           const model::Declaration& workload);

/// Returns whether a workload's image is known to have /bin/sh as its shell, because its build has run a
/// command in the shell form. False means that it is unknown.
bool has_shell(const model::Model& model, const Contexts& images, const model::Declaration& workload);

}  // namespace herdc::image
