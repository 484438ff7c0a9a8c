#pragma once

#include <vector>

#include "compiler/model/views.h"

namespace herdc::domain {

/// Returns all maps in the `kubernetes` block of an app or a job, at any depth. The result is empty for other
/// declarations.
std::vector<model::MapView<model::AnyView>> raw_kubernetes_maps(const model::Declaration& workload);

}  // namespace herdc::domain
