#pragma once

#include "compiler/backend/docker/scripts.h"

namespace herdc::docker {

/// Adds the function `options_of DIRECTORY` to images/build.sh. It sets the variables that `select_image` in
/// scripts/build.sh describes.
void add_build_options(artifact::Lines& lines, const std::vector<ImageBuilds::Image>& images,
                       const std::vector<Span>& architecture_origins);

}  // namespace herdc::docker
