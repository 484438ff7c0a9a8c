#pragma once

#include <string>

#include "compiler/model/model.h"

namespace herdc::model {

/// Returns the `base` or `image` that `reference` means in the Dockerfile of `image`, or an invalid id. That
/// is the declaration with this path, or else with this name or alias. An image never refers to itself, so
/// that `image nginx` can start with `FROM nginx`.
DeclId declared_image(const Model& model, DeclId image, const std::string& reference);

}  // namespace herdc::model
