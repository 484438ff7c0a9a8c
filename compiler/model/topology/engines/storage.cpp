#include "compiler/model/topology/engines/storage.h"

#include "compiler/model/topology/placement.h"
#include "compiler/model/workloads.h"

namespace herdc::topology {
namespace {

std::string storage_source(model::VolumeView volume) {
  const auto external = volume.external();
  if (!external) return volume.host_path().uniform().value_or("");
  return external.driver().value_or("") + "/" + external.name().value_or(volume->name);
}

template <class View>
std::vector<ScheduledMount> scheduled_mounts_of(const model::Model& model, View workload) {
  std::vector<ScheduledMount> mounts;
  for (const auto& [path, mount] : workload.mounts()) {
    const model::VolumeView volume(model[*mount.volume()]);
    const auto source = storage_source(volume);
    mounts.push_back(
        {.volume = volume,
         .container = path,
         .source = source,
         .holds_data = !mount.read_only().is_true() && !source.ends_with(".sock"),
         .span = mount.span(),
         .origins = {mount.span(), mount.key_span(), mount.volume().span(), mount.read_only().span(),
                     volume->span, volume.host_path().span(), volume.shared().span(),
                     volume.external().driver().span(), volume.external().name().span()}});
  }
  return mounts;
}

}  // namespace

std::vector<ScheduledMount> scheduled_mounts(const model::Model& model, const model::Declaration& workload) {
  const auto app = model::as<model::AppView>(workload);
  return app ? scheduled_mounts_of(model, app) : scheduled_mounts_of(model, model::JobView(workload));
}

std::string pinned_hosts(const model::Declaration& workload) {
  for (const auto& [field, operation, value, span] : constraints_of(workload)) {
    const bool is_pin = operation == "CLUSTER" || operation == "IS" || operation == "LIKE";
    if ((field == "hostname" || field == "@hostname") && is_pin && !value.empty()) return value;
  }
  return "";
}

bool needs_its_host(const model::Model& model, const model::Declaration& workload,
                    const ScheduledMount& mount) {
  using enum model::Replication::Mode;
  if (workload.kind != schema::BlockType::app || !mount.holds_data) return false;
  if (!mount.volume.host_path() || mount.volume.shared().is_true()) return false;
  const auto mode = model::replication_of(model, workload).mode;
  return mode != stateless && mode != replicated && mode != shared;
}

}  // namespace herdc::topology
