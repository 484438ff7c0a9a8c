#pragma once

#include <string>

#include "compiler/model/views.h"

namespace herdc::checks {

/// Returns whether a client of the route with `label` reaches a server without authentication, and needs no
/// login on the way. It follows further proxies.
bool leads_to_open_server(const model::Model& model, model::ProxyView proxy, const std::string& label,
                          model::RouteView route);

}  // namespace herdc::checks
