#pragma once

#include <string>

#include "compiler/model/views.h"

namespace herdc::topology {

/// Returns why several containers of `service` must not stay on one host, as replicas do, such as "it writes
/// to `/data`". Returns "" if they may.
std::string colocation_blocker(const model::Model& model, model::ServiceView service);

/// Returns why the new container of `service` must not start before the previous one stops, or "". That is
/// the same, unless the service has `upgrade.share_volumes`.
std::string overlap_blocker(const model::Model& model, model::ServiceView service);

/// Returns why `service` must not have `upgrade.share_volumes`, or "".
std::string sharing_blocker(const model::Model& model, model::ServiceView service);

}  // namespace herdc::topology
