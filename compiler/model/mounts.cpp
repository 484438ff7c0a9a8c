#include "compiler/model/mounts.h"

namespace herdc::model {
namespace {

namespace field = schema::field;

Mounted mounted_at(const Model& model, DeclId service, HostId host, const std::string& container,
                   const Value& value) {
  const auto& mount = *value.get<Record>();
  const auto volume = *mount.find(field::mount::volume)->get<DeclId>();
  const auto* read_only = mount.find(field::mount::read_only);
  const auto* path = model[volume].find(field::volume::host_path);
  return {service,
          volume,
          path == nullptr ? "" : *for_host(*path, host).get<std::string>(),
          container,
          read_only != nullptr && *read_only->get<bool>(),
          value.span};
}

}  // namespace

std::vector<std::vector<Mounted>> mounted_by_host(const Model& model) {
  std::vector<std::vector<Mounted>> result(model.hosts.size());
  for (const auto id : model.of_kind(schema::BlockType::service))
    for (const auto& [container, value] : map(model[id], field::service::mounts))
      for (const auto host : model.hosts_of(id))
        result[host.index].push_back(mounted_at(model, id, host, container, value));
  return result;
}

}  // namespace herdc::model
