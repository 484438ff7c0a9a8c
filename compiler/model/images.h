#pragma once

#include <vector>

#include "compiler/model/model.h"

namespace herdc::model {

/// Returns the referenced image and its ancestors, nearest first, without the final `base`. Stops at a cycle,
/// which is reported elsewhere. `image` may be null.
std::vector<const Declaration*> with_bases(const Model& model, const Value* image);
/// Whether it runs the standard library's ZooKeeper, or an image that is built on it.
bool is_zookeeper(const Model& model, const Declaration& service);

}  // namespace herdc::model
