#include "compiler/model/topology/engines/candidates.h"

#include "compiler/model/schedulers.h"
#include "compiler/model/topology/architectures.h"

namespace herdc::topology {

Candidates::Candidates(const model::Model& model)
    : model_(model),
      mesos_agents_(model),
      nomad_clients_(model, nomad_clients_of(model, model::all_on<model::SlavesView>(model, "nomad"))) {}

std::vector<const Agent*> Candidates::agents_for(const model::Declaration& workload) {
  std::vector<const Agent*> found;
  if (model::engine_with(model_, workload, &schema::EngineTraits::uses_mesos)) {
    found = mesos_agents_.match(constraints_of(workload)).agents;
  }
  if (const auto servers = model::scheduler_on(model_, workload, "nomad"); servers.valid()) {
    for (const auto* client : nomad_clients_.match(constraints_of(workload)).agents) {
      if (model::SlavesView(model_[client->pool]).masters() == servers) found.push_back(client);
    }
  }
  return found;
}

std::set<std::string> Candidates::architectures(const model::Declaration& workload) {
  std::set<std::string> found;
  const auto add_pools = [&](Placement& placement, model::DeclId masters) {
    for (const auto& [pool, count] : placement.match(constraints_of(workload)).pools) {
      if (!masters.valid() || model::SlavesView(model_[pool]).masters() == masters) {
        found.insert(architecture_of(model_[pool]));
      }
    }
  };
  if (model::engine_with(model_, workload, &schema::EngineTraits::uses_mesos)) add_pools(mesos_agents_, {});
  if (const auto servers = model::scheduler_on(model_, workload, "nomad"); servers.valid()) {
    add_pools(nomad_clients_, servers);
  }
  if (const auto target = model::scheduler_on(model_, workload, "kubernetes"); target.valid()) {
    found.insert(architecture_of(model_[target]));
  }
  return found;
}

bool serves(const model::Model& model, model::SlavesView pool, const model::Declaration& workload) {
  if (workload.kind != schema::BlockType::app && workload.kind != schema::BlockType::job) return false;
  if (model::runs_on(model, *pool, "nomad")) {
    return pool.masters() == model::scheduler_on(model, workload, "nomad");
  }
  return model::engine_with(model, workload, &schema::EngineTraits::uses_mesos) != nullptr;
}

}  // namespace herdc::topology
