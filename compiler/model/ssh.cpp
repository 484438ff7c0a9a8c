#include "compiler/model/ssh.h"

#include "compiler/model/views.h"

namespace herdc::model {

SshTarget ssh_target(const Model& model, HostId id) {
  const auto& host = model.hosts[id];
  const auto& group = model[host.machines];
  const auto field = [&](const std::string& name) -> const Value* {
    const auto field_id = schema::find_field(group.kind, name);
    if (!field_id) return nullptr;
    return host.is_retired ? &host.fields.at(name) : group.find(*field_id);
  };
  const SshView ssh(field("ssh"));
  const auto& address = ssh.jump_host() || host.public_address.empty() ? host.address : host.public_address;
  return {ssh.host().at(id).value_or(address.empty() ? host.name : address), ssh.user().value_or(""),
          ssh.jump_host().value_or(""), ssh.port().at(id).optional(),
          AnyView(field("connection")).at(id).as_string() == "local"};
}

}  // namespace herdc::model
