#include "compiler/model/topology/engines/storage.h"

#include <fmt/format.h>

#include "compiler/model/topology/placement.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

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
    mounts.push_back({.volume = volume,
                      .container = path,
                      .source = source,
                      .holds_data = !mount.read_only().is_true() && !source.ends_with(".sock"),
                      .span = mount.span()});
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

std::string site_of(const model::Model& model, const Launcher& launcher) {
  if (!launcher.is_local) return "scheduler " + launcher.name;
  const model::KubernetesView target(model[launcher.scheduler]);
  return fmt::format("namespace `{}` of context `{}`", *target.namespace_(), *target.context());
}

std::vector<Span> site_spans(const model::Model& model, const Launcher& launcher) {
  if (!launcher.is_local) return {};
  const model::KubernetesView target(model[launcher.scheduler]);
  return {target.namespace_().span(), target.context().span()};
}

model::DataLocation location_of(const Launcher& launcher, const model::Declaration& workload,
                                const ScheduledMount& mount) {
  if (!mount.source.empty()) return {launcher.name, mount.source};
  auto storage = workload.name + "/" + mount.volume->name;
  // Kubernetes does not distinguish `_`, `.` and `-` in the name of a claim.
  if (launcher.is_local) storage = replace_all(replace_all(storage, "_", "-"), ".", "-");
  return {launcher.name, storage};
}

}  // namespace herdc::topology
