// The conditions under which a first boot may start a service that mounts data. A first boot does not know
// where the data has been so far, and the volumes of a new host are empty.

#include <algorithm>

#include "compiler/backend/ansible/documents.h"
#include "compiler/model/topology/ports.h"

namespace herdc::ansible {
namespace {

/// Returns the TCP ports at which other hosts may reach `service`.
artifact::Document peer_ports(model::ServiceView service) {
  auto ports = artifact::Document::array(service->span);
  ports.on_one_line = true;
  for (const auto& [name, port] : service.ports()) {
    const auto number = topology::reachable_number(port);
    if (number && port.protocol() == "tcp" && !topology::is_private(port)) {
      ports.add(artifact::Document::integer(*number, port.span()));
    }
  }
  return ports;
}

}  // namespace

FirstBoot::FirstBoot(const backend::Deployment& deployment) {
  for (const auto& relocation : deployment.intent.relocations) {
    if (relocation.action != model::Relocation::Action::leave) relocated_.insert(relocation.volume);
  }
  for (const auto& writer : deployment.services) {
    if (writer.keeps_data || writer.is_replicated) {
      with_data_.insert(writer.volumes.begin(), writer.volumes.end());
    }
  }
}

bool FirstBoot::awaits_data(const backend::Deployment::Service& service) const {
  return std::ranges::any_of(service.mounted_volumes, [&](const std::string& volume) {
    const bool replicates_it = service.is_replicated && service.volumes.contains(volume);
    return relocated_.contains(volume) || (!replicates_it && with_data_.contains(volume));
  });
}

void FirstBoot::add_conditions(const model::Model& model, const backend::Deployment::Service& service,
                               artifact::Document& root) const {
  const model::ServiceView view(model[service.id]);
  if (awaits_data(service)) {
    root.put("awaits_data", artifact::Document::boolean(true, view->span));
  } else if (service.is_replicated && !service.volumes.empty()) {
    root.put("peer_ports", peer_ports(view));
  }
}

}  // namespace herdc::ansible
