#include "compiler/checks/client_hosts.h"

#include <algorithm>
#include <map>

#include "compiler/checks/queries.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/tables.h"
#include "compiler/model/topology/apps.h"

namespace herdc::checks {
namespace {

bool uses_mesos(const Model& model, const Declaration& declaration) {
  return model::engine_with(model, declaration, &schema::EngineTraits::uses_mesos) != nullptr;
}

std::map<DeclId, std::vector<HostId>> mesos_agents_by_app(const Model& model) {
  std::map<DeclId, std::vector<HostId>> hosts;
  topology::AppAgents agents(model);
  for (const auto app : all<AppView>(model)) {
    if (!uses_mesos(model, *app)) continue;
    auto& own = hosts[model.id_of(*app)];
    for (const auto* agent : agents.of(app)) own.push_back(agent->host);
  }
  return hosts;
}

/// Returns the hosts of the cluster that can run `client`.
std::vector<HostId> declared_client_hosts(const Model& model, const Declaration& client) {
  auto hosts = model.hosts_of(model.id_of(client));
  const auto app = model::as<AppView>(client);
  if (app) {
    const auto agents = model::derived(model, mesos_agents_by_app);
    if (const auto own = agents->find(model.id_of(client)); own != agents->end()) {
      std::ranges::copy(own->second, std::back_inserter(hosts));
    }
  }
  for (const auto pool : all<model::SlavesView>(model)) {
    const bool is_of_scheduler = pool.masters() && contains(model::schedulers_of(client), *pool.masters());
    const bool is_of_mesos_job = !app && uses_mesos(model, client) && uses_mesos(model, *pool);
    if (is_of_scheduler || is_of_mesos_job) {
      std::ranges::copy(model.hosts_of(model.id_of(*pool)), std::back_inserter(hosts));
    }
  }
  return hosts;
}

}  // namespace

model::Host host_at(const std::string& address) {
  model::Host host;
  host.name = host.address = address;
  return host;
}

std::vector<model::Host> client_hosts(const Model& model, const Declaration& client) {
  std::vector<model::Host> hosts;
  for (const auto id : declared_client_hosts(model, client)) {
    if (!model.hosts[id].address.empty()) hosts.push_back(model.hosts[id]);
  }
  for (const auto scheduler : model::schedulers_of(client)) {
    for (const auto node : model::as<model::KubernetesView>(model[scheduler]).nodes()) {
      hosts.push_back(host_at(*node));
    }
  }
  return hosts;
}

}  // namespace herdc::checks
