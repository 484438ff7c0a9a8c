// Installations in `herdc plan`.

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "compiler/backend/pxe/install_settings.h"
#include "compiler/model/topology/servers.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::pxe {
namespace {

using backend::Action;
using backend::Effect;

constexpr const char* generation_property = "install_generation";

std::vector<Role> served_roles(const model::Model& model) {
  return topology::server_block<model::PxeView>(model) ? roles(model) : std::vector<Role>();
}

/// Adds the manual steps of a replacement. A lower generation changes nothing on the machine.
void complete_installation(const backend::Transition&, const backend::Resource*,
                           backend::ResourceChange& planned) {
  if (planned.action != Action::replace) return;
  const auto generation = std::ranges::find(planned.changes, generation_property, &backend::Change::name);
  const bool is_raised =
      generation != planned.changes.end() && std::stoll(generation->after) > std::stoll(generation->before);
  const bool is_other_machine = std::ranges::count(planned.changes, "mac", &backend::Change::name) > 0;
  if (!is_raised && !is_other_machine) {
    if (std::ranges::count(planned.changes, "os", &backend::Change::name) > 0) {
      planned.manual_steps = {
          "run `herdc reinstall NAME`, which keeps the data disks; a deployment leaves the operating system "
          "as it is"};
    } else {
      planned.action = Action::keep;
    }
    return;
  }
  planned.manual_steps = {
      is_other_machine ? "boot the new machine from the network; if it has the old system disk, set that "
                         "disk's `overwrite_serial` first"
                       : "boot the machine from the network, which ERASES its operating system",
      "after the installation, run `herdc deploy --accept-new-host NAME`"};
}

/// A host of the old revision, found by the MAC address of a new one or else by its name.
class FormerHosts {
 public:
  explicit FormerHosts(const model::Model& model) {
    for (const auto kind : {schema::BlockType::machines, schema::BlockType::slaves}) {
      for (const auto group : model.of_kind(kind)) {
        const InstallSettings settings(model[group]);
        for (const auto id : model.hosts_of(group)) {
          by_name_.emplace(model.hosts[id].name, Entry{id, settings});
          by_mac_.emplace(model.hosts[id].mac, model.hosts[id].name);
        }
      }
    }
  }

  struct Entry {
    model::HostId id;
    InstallSettings settings;
  };

  const Entry* find(const model::Host& host) const {
    const auto same_machine = by_mac_.find(host.mac);
    const auto found = by_name_.find(same_machine != by_mac_.end() ? same_machine->second : host.name);
    return found != by_name_.end() ? &found->second : nullptr;
  }

 private:
  std::map<std::string, Entry> by_name_;
  std::map<std::string, std::string> by_mac_;
};

/// The hosts to which one warning applies, and the value that causes it on the first of them.
struct AffectedHosts {
  std::vector<std::string> names;
  Span span;
  std::map<std::string, Span> volumes;  ///< The declared volumes that are erased, by name.

  void add(const model::Host& host, Span cause) {
    if (names.empty()) span = cause;
    names.push_back(host.name);
  }
};

/// Returns whether a reinstallation of `host` erases the directory `path`.
bool erases(const InstallSettings& settings, model::HostId host, const std::string& path) {
  std::string holder = "/";
  for (const auto& [mount, disk] : settings.disks) {
    if ((path + "/").starts_with(mount + "/") && mount.size() > holder.size()) holder = mount;
  }
  return is_system_mount(holder) || settings.disks[holder].wipe().at(host).is_true();
}

void check_role(const backend::PlanContext& context, const FormerHosts& former, const Role& role) {
  const auto& model = context.after.model;
  const InstallSettings settings(model[role.group]);
  const auto mounts = model::mounts_by_host(model);
  const bool is_renamed =
      context.before.model.cluster.valid() && marker_owner(context.before.model) != marker_owner(model);
  std::map<std::string, AffectedHosts> reinstalled;  // by the list of erased file systems
  std::map<std::pair<std::string, std::string>, AffectedHosts> permitted;  // by field and mount point
  for (const auto id : role.hosts) {
    const auto& host = model.hosts[id];
    const auto* old = former.find(host);
    std::vector<std::string> erased;
    for (const auto& [mount, disk] : settings.disks) {
      const auto wipe = disk.wipe().at(id);
      const auto serial = disk.overwrite_serial().at(id);
      if (is_system_mount(mount) || wipe.is_true()) erased.push_back(fmt::format("`{}`", mount));
      if (wipe.is_true() && old != nullptr && !old->settings.disks[mount].wipe().at(old->id).is_true()) {
        permitted[{"wipe", mount}].add(host, wipe.span());
      }
      // Under another identity, the cluster's own disks are unknown content.
      if (serial && (old == nullptr || is_renamed ||
                     old->settings.disks[mount].overwrite_serial().at(old->id) != *serial)) {
        permitted[{"overwrite_serial", mount}].add(host, serial.span());
      }
    }
    if (old != nullptr && settings.generation_of(id) > old->settings.generation_of(old->id)) {
      auto& affected = reinstalled[enumerate(erased)];
      affected.add(host, settings.generation.at(id).span());
      for (const auto& mount : mounts[id.index]) {
        if (const model::VolumeView volume(model[mount.volume]);
            model::is_data_volume(*volume) &&
            erases(settings, id, volume.host_path() ? mount.path : "/var/lib/docker/volumes")) {
          affected.volumes.emplace(volume->path,
                                   volume.host_path() ? volume.host_path().span() : volume->span);
        }
      }
    }
  }
  for (const auto& [erased, hosts] : reinstalled) {
    auto& warning =
        context.sink
            .report(catalog::generation_raised, hosts.span, erased, backend::describe_hosts(hosts.names))
            .with_hint(
                hosts.names.size() == 1
                    ? "copy any data that you need first; a revert after the installation restores nothing"
                    : "copy any data that you need first, and reinstall one host of an ensemble at a time");
    for (const auto& [name, span] : hosts.volumes) {
      warning.with_note(span, fmt::format("this erases volume `{}`", name));
    }
  }
  for (const auto& [key, hosts] : permitted) {
    context.sink
        .report(catalog::erasure_permitted, hosts.span, key.first, key.second,
                backend::describe_hosts(hosts.names))
        .with_hint("copy any data that you need first, and remove the field after the installation");
  }
}

}  // namespace

const std::array<backend::ResourceKind, 1> installation_kinds = {
    {{.name = "installation",
      .plural_name = "installations",
      .noun = "installation",
      .one_per_host = true,
      .complete_change = &complete_installation}}};

void installation_state(const backend::Input& input, const backend::TreeDiff&, backend::State& state) {
  for (const auto& role : served_roles(input.model)) {
    const auto& group = input.model[role.group];
    const InstallSettings settings(group);
    for (const auto id : role.hosts) {
      const auto& host = input.model.hosts[id];
      state.push_back({std::string(installation_kinds.front().name),
                       group.name,
                       host.name,
                       role.os,
                       false,
                       {{"mac", host.mac, Effect::replace, settings.mac.at(id).span()},
                        {generation_property, std::to_string(settings.generation_of(id)), Effect::replace,
                         settings.generation.at(id).span()},
                        {"os", input.images.references.at(role.image), Effect::replace, role.os}}});
    }
  }
}

void check_erased_disks(const backend::PlanContext& context) {
  const auto all = served_roles(context.after.model);
  if (all.empty()) return;
  const FormerHosts former(context.before.model);
  for (const auto& role : all) check_role(context, former, role);
}

}  // namespace herdc::pxe
