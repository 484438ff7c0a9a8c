#include "compiler/checks/client_hosts.h"

#include <algorithm>

#include "compiler/checks/queries.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/apps.h"

namespace herdc::checks {
namespace {

/// Returns the hosts of the cluster that can run `client`.
std::vector<HostId> declared_client_hosts(const Model& model, const Declaration& client) {
  const auto uses_mesos = [&](const Declaration& declaration) {
    return model::engine_with(model, declaration, &schema::EngineTraits::uses_mesos) != nullptr;
  };
  auto hosts = model.hosts_of(model.id_of(client));
  const auto app = model::as<AppView>(client);
  if (app && uses_mesos(client)) {
    topology::AppAgents agents(model);
    for (const auto* agent : agents.of(app)) hosts.push_back(agent->host);
  }
  for (const auto pool : all<model::SlavesView>(model)) {
    const bool is_of_scheduler = pool.masters() && contains(model::schedulers_of(client), *pool.masters());
    const bool is_of_mesos_job = !app && uses_mesos(client) && uses_mesos(*pool);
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
