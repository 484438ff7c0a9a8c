#include "compiler/model/topology/links.h"

#include <algorithm>
#include <optional>

#include "compiler/model/start_order.h"
#include "compiler/model/tables.h"
#include "compiler/model/topology/ensemble.h"
#include "compiler/model/topology/mentions.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/workloads.h"

namespace herdc::topology {
namespace {

using model::Model;
using model::ServiceView;

/// Returns the service that an edge leads to, or an absent view if its name cannot resolve at all.
ServiceView target_of(const Model& model, const model::Edge& edge) {
  if (model[edge.to].kind == schema::BlockType::proxy) {
    const auto linked = model::as<ServiceView>(model[edge.from]).links().to_vector();
    for (const auto& [runner, block] : model.runners) {
      if (block == edge.to && std::ranges::count(linked, block) > 0) return ServiceView(model[runner]);
    }
  }
  const bool is_service = model[edge.to].in_use && !model.jobs.contains(edge.to);
  return is_service ? model::as<ServiceView>(model[edge.to]) : ServiceView();
}

std::optional<Link> link_of(const Model& model, const model::Edge& edge,
                            const std::vector<Setting>& settings) {
  const auto client = model::as<ServiceView>(model[edge.from]);
  const auto target = target_of(model, edge);
  if (!client || !target || client.network() == "none") return std::nullopt;
  if (const auto use = find_name_use(edge, target, settings); use.known()) {
    if (is_reached_by_host_name(model, target)) return std::nullopt;
    return Link{target, use, true};
  }
  for (const auto entry : model::order_entries(client)) {
    if (*entry == edge.to && shares_network(model, client, target)) return Link{target, entry.span(), false};
  }
  return std::nullopt;
}

}  // namespace

std::vector<Link> links_of(const Model& model, ServiceView client) {
  const auto settings = settings_of(model, client);
  std::vector<Link> links;
  for (const auto* edge : model::edges_from(model, model.id_of(client))) {
    const auto link = link_of(model, *edge, settings);
    if (!link) continue;
    // An ordered and an unordered read of one service are two adjacent edges.
    if (links.empty() || &*links.back().target != &*link->target) {
      links.push_back(*link);
    } else if (link->required) {
      links.back() = *link;
    }
  }
  return links;
}

std::vector<std::string> networks_of(ServiceView service) {
  if (service.network() != "bridge") return {};
  return service.networks() ? service.networks().to_vector() : std::vector{std::string(default_network)};
}

bool have_common_network(ServiceView client, ServiceView target) {
  const auto ours = networks_of(client);
  return std::ranges::find_first_of(ours, networks_of(target)) != ours.end();
}

bool shares_network(const Model& model, ServiceView client, ServiceView target) {
  // The client of an ensemble should know all members, and not only the one on its host.
  return have_common_network(client, target) && (has_private_port(target) || !ensemble_of(model, *target)) &&
         model::share_a_host(model, model.id_of(client), model.id_of(target));
}

}  // namespace herdc::topology
