#pragma once

#include <string>

#include "compiler/backend/image/contexts.h"

namespace herdc::image {

/// Returns the HEALTHCHECK command of an image or its nearest ancestor, or "" if there is none.
/// The health check of a third-party base is not known.
std::string health_command(const Contexts& images, model::DeclId image);

}  // namespace herdc::image
