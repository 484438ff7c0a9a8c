#pragma once

#include "compiler/backend/haproxy/proxy.h"
#include "compiler/formats/artifact/lines.h"

/// Keeps the tasks of a scheduler from reaching a server without authentication through a route.
namespace herdc::haproxy {

/// Sets the `refused_pools` of each route of `proxy` that leads to such a server. `model` must be valid.
///
/// The listener of a port admits the pools that run one of its clients, because the firewall of each agent
/// guards that port. The route of the cluster's registry still serves images.
void refuse_agents(const model::Model& model, model::ProxyView declaration, Proxy& proxy);

/// Adds the rules for the `refused_pools` to the backend of `route`.
void add_agent_refusal(artifact::Lines& lines, const Proxy& proxy, const Route& route);

}  // namespace herdc::haproxy
