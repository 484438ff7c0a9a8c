#include "tools/deploy/planner/data/moved_names.h"

#include <fmt/format.h>

#include <algorithm>

namespace herdc::deploy {
namespace {

bool has_container_on(const Draft& draft, const std::string& host, const std::string& service) {
  return draft.find<ContainerReport>(host, service) != nullptr;
}

/// Returns the entries of /etc/hosts that a link needs on `host`, as backend/docker/networking.cpp writes
/// them.
std::vector<std::string> entries_of(const Deployment::Link& link, const std::string& host,
                                    const Scope& scope) {
  const auto& target = scope.service(link.target);
  if (link.shares_network && target.runs_on(host)) return {target.name + ":"};
  std::vector<std::string> entries;
  for (const auto& name : target.hosts) {
    const auto declared = std::ranges::find(scope.cluster.hosts, name, &Deployment::Host::name);
    entries.push_back(target.name + ":" + declared->address);
  }
  return entries;
}

/// Returns whether a service has a container only on hosts that the source no longer gives it.
bool has_yet_to_move(const Deployment::Service& service, const Draft& draft) {
  const auto lacks_it = [&](const std::string& host) {
    return draft.scope.hosts.contains(host) && !has_container_on(draft, host, service.name);
  };
  return std::ranges::all_of(service.hosts, lacks_it) && !std::ranges::all_of(draft.scope.hosts, lacks_it);
}

}  // namespace

std::map<std::string, std::vector<DataMove::Client>> find_clients(const DataMove& move, const Draft& draft) {
  std::map<std::string, std::vector<DataMove::Client>> clients;
  for (const auto& host : draft.scope.hosts) {
    for (const auto& service : draft.scope.cluster.services) {
      // A job gets its names when it starts.
      if (service.job || !has_container_on(draft, host, service.name)) continue;
      DataMove::Client client{service.name};
      for (const auto& link : service.links) {
        if (std::ranges::count(move.services, link.target, &Deployment::Service::name) == 0) continue;
        std::ranges::move(entries_of(link, host, draft.scope), std::back_inserter(client.entries));
      }
      if (!client.entries.empty()) clients[host].push_back(std::move(client));
    }
  }
  return clients;
}

void guard_linked_services(const Deployment::Service& client, Draft& draft) {
  if (!draft.scope.includes(client.name)) return;
  for (const auto& link : client.links) {
    const auto* target = draft.scope.cluster.find_service(link.target);
    if (target == nullptr || draft.scope.includes(link.target) || !has_yet_to_move(*target, draft)) continue;
    draft.refuse(fmt::format("{0} would look for {1} on {2}, where it does not run yet; add {1} to --only",
                             client.name, target->name, backend::describe_hosts(target->hosts)));
  }
}

}  // namespace herdc::deploy
