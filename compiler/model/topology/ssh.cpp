#include "compiler/model/topology/ssh.h"

#include "compiler/model/views.h"

namespace herdc::topology {

SshTarget ssh_target(const model::Model& model, model::HostId id) {
  const auto& host = model.hosts[id];
  const auto& group = model[host.machines];
  const auto machines = model::as<model::MachinesView>(group);
  const auto ssh = machines ? machines.ssh() : model::as<model::SlavesView>(group).ssh();
  return {ssh.host().at(id).value_or(host.address.empty() ? host.name : host.address),
          ssh.user().value_or(""), ssh.jump_host().value_or(""), ssh.port().at(id).optional(),
          machines.connection().at(id) == "local"};
}

}  // namespace herdc::topology
