#include "compiler/backend/pxe/installation.h"

#include <fmt/format.h>
#include <herdc/embedded_installer.h>

#include "compiler/backend/pxe/install_settings.h"
#include "compiler/model/topology/servers.h"

namespace herdc::pxe {

std::vector<Role> roles(const model::Model& model) {
  std::vector<Role> result;
  for (const auto kind : {schema::BlockType::machines, schema::BlockType::slaves}) {
    for (const auto id : model.of_kind(kind)) {
      if (!model[id].valid) continue;
      const auto os = topology::os_of(model[id]);
      if (!os || !model[*os].valid) continue;
      Role role{id, *os, os.span(), {}};
      for (const auto host : model.hosts_of(id)) {
        if (!model.hosts[host].mac.empty()) role.hosts.push_back(host);
      }
      if (role.hosts.empty()) continue;
      result.push_back(std::move(role));
    }
  }
  return result;
}

void emit_installations(const model::Model& model, const std::string& owner, artifact::Tree& tree) {
  const auto all = roles(model);
  if (all.empty()) return;
  for (const auto& role : all) {
    const auto& group = model[role.group];
    tree.add(settings_script(model, role).finish(topology::install_settings(group.name), owner, false));
  }
  const auto span = topology::server_block<model::PxeView>(model)->span;
  for (const auto& file : embedded::installer) {
    tree.add(artifact::Lines(span)
                 .add(image::banner)
                 .add(file.bytes.substr(0, file.bytes.size() - 1))
                 .finish(fmt::format("pxe/install/{}", file.path), owner, false));
  }
}

}  // namespace herdc::pxe
