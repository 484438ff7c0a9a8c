#pragma once

#include "compiler/model/model.h"

namespace herdc::checks {

/// Returns whether an image declares persistent data, with `keeps` or a `VOLUME` instruction. `image` may be
/// null.
bool keeps_data(const model::Model& model, const model::Value* image);

}  // namespace herdc::checks
