#include <algorithm>

#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

bool is_in_docker_bridge(std::string_view address) {
  return address.starts_with("172.17.");
}

}  // namespace

/// Reports the first host or route server in 172.17.0.0/16 if the cluster also has a host outside it.
///
/// Docker assigns that network to `docker0` unless the host is attached to it, so the other hosts send
/// packets for these addresses to their own bridge. Source: Docker Engine manual, "Networking overview".
void docker_bridge_overlap(const model::Model& model, DiagnosticSink& sink) {
  const auto outside = std::find_if(model.hosts.begin(), model.hosts.end(), [](const auto& host) {
    return !host.address.empty() && !is_in_docker_bridge(host.address);
  });
  if (outside == model.hosts.end()) return;
  const auto report = [&](const std::string& address, Span span) {
    sink.report(catalog::docker_bridge_overlap, span, address)
        .with_note(outside->span, "on `" + outside->name + "`, Docker will route that address to `docker0`")
        .with_hint("set `bip` in /etc/docker/daemon.json to an unused network, then suppress this warning");
  };
  for (const auto& host : model.hosts)
    if (is_in_docker_bridge(host.address)) return report(host.address, host.span);
  for (const auto id : model.of_kind(schema::BlockType::proxy))
    for (const auto& [domain, route] : model::map(model[id], schema::field::proxy::route))
      if (const auto* servers = route.get<model::Record>()->find(schema::field::route::servers))
        for (const auto& server : *servers->get<model::List>())
          if (is_in_docker_bridge(*server.get<std::string>()))
            return report(*server.get<std::string>(), server.span);
}

}  // namespace herdc::checks
