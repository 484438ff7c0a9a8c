#pragma once

#include <vector>

#include "compiler/backend/marathon/draft.h"
#include "compiler/backend/state.h"

/// Marathon counts the ports of an app. With a new one in front the same number means another port, and no
/// file shows that: so a plan compares their names.
namespace herdc::marathon {

/// The port that each route of a proxy leads to, by the index of the declaration that has the port.
std::vector<std::vector<backend::Property>> routes_by_app(const model::Model& model);

/// Adds `health.port`, `$PORT0` and its like where the process reads them, and the app's `routes`.
void add_meant_ports(const Draft& draft, const std::vector<backend::Property>& routes,
                     std::vector<backend::Property>& properties);

}  // namespace herdc::marathon
