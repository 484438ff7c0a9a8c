#include "compiler/backend/haproxy/agent_refusals.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "compiler/backend/haproxy/listeners.h"
#include "compiler/checks/unauthenticated.h"
#include "compiler/model/topology/isolation/access.h"
#include "compiler/support/base/text.h"

namespace herdc::haproxy {
namespace {

/// Returns whether the agents pull the cluster's images through `route`.
bool is_registry_route(const model::Model& model, const Route& route) {
  const auto registry = model::ClusterView(model[model.cluster]).registry();
  const auto is_scheduler = [&](model::PortView port) {
    return model::as<model::Workload>(model[port->owner]).provides().exists();
  };
  if (!registry || std::ranges::any_of(topology::ports_of(route.source), is_scheduler)) return false;
  const auto endpoint = split(split(to_lower(*registry), "/").front(), ":");
  return std::ranges::any_of(route.patterns, [&](const topology::RoutePattern& pattern) {
    if (pattern.port != 0) return endpoint.back() == std::to_string(pattern.port);
    return pattern.is_exact() ? pattern.host == endpoint.front()
                              : endpoint.front().ends_with(pattern.host.substr(1));
  });
}

}  // namespace

void refuse_agents(const model::Model& model, model::ProxyView declaration, Proxy& proxy) {
  const auto pools = model.of_kind(schema::BlockType::slaves);
  if (pools.empty() || !model.guards_open_servers) return;
  std::optional<topology::AccessMatrix> matrix;
  for (auto& route : proxy.routes) {
    if (!route.valid || !checks::leads_to_open_server(model, declaration, route.label, route.source)) {
      continue;
    }
    route.serves_images = is_registry_route(model, route);
    if (route.serves_images && !route.http) continue;  // it cannot tell a pull from a push
    route.refused_pools = pools;
    if (route.has_host()) continue;
    if (!matrix) matrix = topology::access_matrix(model);
    for (const auto& pattern : route.patterns) {
      const auto admitted = topology::groups_using(model, *matrix, declaration, pattern.port);
      std::erase_if(route.refused_pools, [&](model::DeclId pool) { return admitted.contains(pool); });
    }
  }
}

void add_agent_refusal(artifact::Lines& lines, const Proxy& proxy, const Route& route) {
  bool has_addresses = false;
  for (const auto& group : proxy.listeners.cluster) {
    if (group.networks.empty() || std::ranges::count(route.refused_pools, group.group) == 0) continue;
    if (!has_addresses) lines.add("  # The server has no login, and each task has the address of its agent.");
    has_addresses = true;
    add_group_acl(lines, "agent src", group);
    // The sender counts too, because an agent among the `trusted_proxies` can report any client.
    if (route.http && !proxy.trusted_proxies.empty()) {
      add_group_acl(lines, "agent var(txn.client) -m ip", group);
    }
  }
  if (!has_addresses) return;
  lines.add(route.http ? fmt::format("  http-request deny deny_status 403 if agent{}",
                                     route.serves_images ? " !METH_GET" : "")
                       : "  tcp-request content reject if agent");
}

}  // namespace herdc::haproxy
