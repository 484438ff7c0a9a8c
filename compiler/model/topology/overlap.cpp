#include "compiler/model/topology/overlap.h"

#include <fmt/format.h>

#include "compiler/model/topology/ensemble.h"
#include "compiler/model/workloads.h"

namespace herdc::topology {

std::string overlap_blocker(const model::Model& model, model::ServiceView service) {
  using enum model::Replication::Mode;
  if (service.network() == "host") return "it uses the network of its host";
  if (service.rolling_update() || ensemble_of(model, service)) {
    return "an ensemble has one member on each host";
  }
  for (const auto& [path, mount] : service.mounts()) {
    if (!mount.read_only().is_true()) return fmt::format("it writes to `{}`", path);
  }
  const auto mode = model::replication_of(model, *service).mode;
  return mode == single || mode == replicated || mode == independent
             ? "its `replication` is not \"stateless\""
             : "";
}

}  // namespace herdc::topology
