#include "compiler/model/mounts.h"

#include "compiler/model/views.h"

namespace herdc::model {

std::vector<std::vector<Mounted>> mounted_by_host(const Model& model) {
  std::vector<std::vector<Mounted>> result(model.hosts.size());
  for (const auto service : all<ServiceView>(model))
    for (const auto& [target, mount] : service.mounts()) {
      const auto path = as<VolumeView>(model, mount.volume()).host_path();
      for (const auto host : service.on())
        result[host->index].push_back({model.id_of(service), *mount.volume(), path.at(*host).value_or(""),
                                       target, mount.read_only().is_true(), mount.span()});
    }
  return result;
}

}  // namespace herdc::model
