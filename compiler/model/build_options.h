#pragma once

#include "compiler/formats/dockerfile/parse.h"
#include "compiler/model/views.h"

namespace herdc::model {

/// Returns the `build_args`, `target` and `platform` of an image. Absent fields give empty members.
dockerfile::BuildOptions build_options(ImageView image);

}  // namespace herdc::model
