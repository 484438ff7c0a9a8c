#include "tools/plan/access.h"

#include <fmt/format.h>

#include "compiler/model/topology/isolation/access.h"

namespace herdc::diff {
namespace {

using topology::AccessMatrix;

constexpr const char* all_ports = "all unreferenced ports";

/// Returns what each service and job can connect to, apart from its own ports.
std::map<std::string, AccessMatrix::Grants> reach_in(const model::Model& model) {
  std::map<std::string, AccessMatrix::Grants> reach;
  if (!model.cluster.valid()) return reach;
  const auto matrix = topology::access_matrix(model);
  const auto mode = model::ClusterView(model[model.cluster]).isolation();
  for (const auto service : model::all<model::ServiceView>(model)) {
    auto& own = reach[service->name];
    const auto bypasses = topology::bypasses_of(model, service);
    if (!bypasses.empty()) {
      own[all_ports] = bypasses.front().span;
    } else if (topology::is_isolated(model, service)) {
      own = matrix.clients.at(service->name);
      std::erase_if(own, [&](const auto& grant) {
        return topology::is_own(model, matrix.destinations.at(grant.first), model.id_of(service));
      });
    } else if (service.network() != "none") {
      own[all_ports] = service.network() == "host" ? service.network().span() : mode.span();
    }
  }
  return reach;
}

}  // namespace

std::vector<AccessChange> compare_access(const Revision& before, const Revision& after) {
  constexpr auto off = topology::Isolation::off;
  if (topology::isolation_of(before.model) == off && topology::isolation_of(after.model) == off) return {};
  std::vector<AccessChange> changes;
  auto old_reach = reach_in(before.model);
  for (const auto& [client, now] : reach_in(after.model)) {
    const auto& old = old_reach[client];
    const auto* verb = old.contains(all_ports) ? "keeps" : "gains";
    for (const auto& [name, span] : old) {
      if (now.contains(name) || now.contains(all_ports)) continue;
      changes.push_back(
          {client, "loses", name, before.sources.place(span) + std::string(old_revision_suffix)});
    }
    for (const auto& [name, span] : now) {
      if (!old.contains(name)) changes.push_back({client, verb, name, after.sources.place(span)});
    }
  }
  return changes;
}

std::string describe(const AccessChange& change) {
  return fmt::format("{} {} access to {}", change.client, change.verb, change.destination);
}

}  // namespace herdc::diff
