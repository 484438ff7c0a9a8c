#pragma once

#include "compiler/model/model.h"

namespace herdc::sema {

/// Declares a `base` for each image reference that a field gives as a string, as in `image = "postgres:16"`.
///
/// Replaces the string with that declaration and adds the dependency, so that later phases see only
/// declarations. Call it last: the evaluator has no instances for the new ids.
void declare_inline_bases(model::Model& model);

}  // namespace herdc::sema
