#pragma once

#include <string>

#include "compiler/model/views.h"

namespace herdc::topology {

/// Returns why two containers of `service` must not run on one host, such as "it writes to `/data`", or "" if
/// they may. Replicas share a host, and so do two versions if the new one starts before the old one stops.
std::string overlap_blocker(const model::Model& model, model::ServiceView service);

}  // namespace herdc::topology
