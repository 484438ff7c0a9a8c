#include "compiler/model/tables.h"

#include <fmt/format.h>

#include <map>

#include "compiler/model/build_options.h"

namespace herdc::model {
namespace {

template <class Key, class T>
using Groups = std::map<Key, std::vector<T>, std::less<>>;

/// Returns the group with `key` in the table of `derive`. It is empty if there is none.
template <class Key, class T, class Wanted>
std::vector<T> group_in(const Model& model, Groups<Key, T> (*derive)(const Model&), const Wanted& key) {
  const auto groups = derived(model, derive);
  const auto found = groups->find(key);
  return found == groups->end() ? std::vector<T>() : found->second;
}

template <DeclId Edge::* end>
Groups<DeclId, const Edge*> edges_by(const Model& model) {
  Groups<DeclId, const Edge*> groups;
  for (const auto& edge : model.edges) groups[edge.*end].push_back(&edge);
  return groups;
}

Groups<std::string_view, HostId> hosts_by_name(const Model& model) {
  Groups<std::string_view, HostId> groups;
  for (HostId id{0}; id.index < model.hosts.size(); ++id.index) groups[model.hosts[id].name].push_back(id);
  return groups;
}

Groups<std::string_view, SecretView> secrets_by_name(const Model& model) {
  Groups<std::string_view, SecretView> groups;
  for (const auto secret : all<SecretView>(model)) groups[secret->name].push_back(secret);
  return groups;
}

/// Returns a string that is equal for two volumes if they are the same, or have the same `host_path`.
std::string storage_key(const Model& model, VolumeView volume) {
  if (!volume.host_path()) return std::to_string(model.id_of(*volume).index);
  const auto& path = *volume.host_path().raw();
  const auto* by_host = path.get<PerHost>();
  if (by_host == nullptr) return "\n" + word(model, path);
  std::string key;
  for (const auto& [host, own] : by_host->values) key += fmt::format("{} {}\n", host.index, word(model, own));
  return key;
}

template <bool only_writers>
Groups<std::string, ServiceView> services_by_storage(const Model& model) {
  Groups<std::string, ServiceView> groups;
  for (const auto service : all<ServiceView>(model)) {
    for (const auto& [target, mount] : service.mounts()) {
      const auto volume = as<VolumeView>(model, mount.volume());
      if (!volume || (only_writers && mount.read_only().is_true())) continue;
      auto& group = groups[storage_key(model, volume)];
      if (group.empty() || &*group.back() != &*service) group.push_back(service);
    }
  }
  return groups;
}

Groups<std::string, ServiceView> services_by_adopted_project(const Model& model) {
  Groups<std::string, ServiceView> groups;
  for (const auto service : all<ServiceView>(model)) {
    const auto name = service.adopts().value_or("");
    if (const auto slash = name.find('/'); slash != std::string::npos) {
      groups[name.substr(0, slash + 1)].push_back(service);
    }
  }
  return groups;
}

Groups<DeclId, DeclId> replicas_by_original(const Model& model) {
  Groups<DeclId, DeclId> groups;
  for (const auto& [replica, original] : model.replicas) groups[original].push_back(replica);
  return groups;
}

TargetStage parse_target_stage(const Model& model, DeclId id) {
  const auto image = as<ImageView>(model[id]);
  if (!image.dockerfile()) return {};
  for (const auto file_id : image.dockerfile()->files) {
    if (const auto& file = model.files[file_id]; file.path == image.dockerfile()->path) {
      return {file.source, dockerfile::stage_chain(dockerfile::parse(file.bytes), build_options(image))};
    }
  }
  return {};
}

}  // namespace

std::vector<const Edge*> edges_from(const Model& model, DeclId id) {
  return group_in(model, &edges_by<&Edge::from>, id);
}

std::vector<const Edge*> edges_to(const Model& model, DeclId id) {
  return group_in(model, &edges_by<&Edge::to>, id);
}

std::vector<HostId> hosts_named(const Model& model, std::string_view name) {
  return group_in(model, hosts_by_name, name);
}

std::vector<SecretView> secrets_named(const Model& model, std::string_view name) {
  return group_in(model, secrets_by_name, name);
}

std::vector<ServiceView> services_mounting(const Model& model, VolumeView volume) {
  return group_in(model, &services_by_storage<false>, storage_key(model, volume));
}

std::vector<ServiceView> services_writing(const Model& model, VolumeView volume) {
  return group_in(model, &services_by_storage<true>, storage_key(model, volume));
}

std::vector<ServiceView> services_adopting(const Model& model, std::string_view prefix) {
  return group_in(model, services_by_adopted_project, prefix);
}

std::vector<DeclId> replicas_of(const Model& model, DeclId original) {
  return group_in(model, replicas_by_original, original);
}

std::shared_ptr<const TargetStage> target_stage(const Model& model, DeclId image) {
  return derived(model, parse_target_stage, image);
}

}  // namespace herdc::model
