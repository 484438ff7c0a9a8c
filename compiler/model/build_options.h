#pragma once

#include "compiler/formats/dockerfile/parse.h"
#include "compiler/model/views.h"

namespace herdc::model {

/// Returns the `build_args`, `target` and `platform` of an image. Absent fields give empty members.
/// With an `architecture`, the platforms are those of a native build for it, unless the image sets one.
dockerfile::BuildOptions build_options(ImageView image, const std::string& architecture = "");

}  // namespace herdc::model
