#include "compiler/model/topology/breach.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/model/host_layout.h"
#include "compiler/model/host_paths.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/secret_strings.h"
#include "compiler/model/topology/access.h"
#include "compiler/model/topology/links.h"
#include "compiler/model/workloads.h"

namespace herdc::topology {
namespace {

using model::DeclId;
using model::Model;
using model::ServiceView;

/// Returns the paths of the host that a volume may mount. A driver may take one as the name or in any option.
std::vector<std::string> host_paths_of(model::VolumeView volume) {
  std::vector<std::string> paths = {volume.external().name().value_or("")};
  for (const auto path : volume.host_path().variants()) paths.push_back(*path);
  for (const auto& [name, value] : volume.external().options()) paths.push_back(value.text().value_or(""));
  std::erase_if(paths, [](const std::string& path) { return !path.starts_with('/'); });
  return paths;
}

/// Returns whether a mount gives access to files of the host's system. herdc's servers keep their own below
/// its directory.
bool is_host_access(const std::string& path, bool is_writable) {
  return !model::is_server_storage(path) && model::exposes_host(path, is_writable);
}

/// Adds the settings of HERD4179, each of which may give the intruder the host.
void add_host_privileges(ServiceView service, std::vector<std::string>& reasons) {
  for (const auto name : service.capabilities().add()) {
    if (!model::is_harmless_capability(*name) && name != "ALL") {  // that one is a bypass already
      reasons.push_back(fmt::format("it has the capability `{}`", *name));
    }
  }
  for (const auto device : service.devices()) {
    for (const auto path : device.host_path().variants()) {
      if (!model::is_harmless_device(*path)) reasons.push_back(fmt::format("it has the device {}", *path));
    }
  }
  for (const auto flag : service.docker_flags()) {
    if (!model::is_harmless_flag(*flag)) {
      reasons.push_back(fmt::format("it has the flag `{}`", flag->substr(0, flag->find('='))));
    }
  }
}

/// `service` is absent for a workload on a scheduler.
void add_exceptions(const Model& model, ServiceView service, Breach& breach) {
  auto& reasons = breach.exceptions;
  if (service.network() != "none" && isolation_of(model) != Isolation::enforce) {
    reasons.emplace_back("the cluster does not set `isolation = \"enforce\"`");
  }
  if (!service) reasons.emplace_back("it runs on a scheduler");
  if (service.network() == "host") reasons.emplace_back("it uses the network of its host");
  for (const auto& bypass : bypasses_of(model, service)) reasons.push_back("it " + bypass.reason);
  add_host_privileges(service, reasons);
  for (const auto& volume : breach.volumes) {
    for (const auto& path : host_paths_of(model::VolumeView(model[volume.id]))) {
      if (is_host_access(path, volume.is_writable)) {
        reasons.push_back(fmt::format("it mounts {} of its host", path));
      }
    }
  }
}

/// Returns whether packets of the intruder can get to a destination at all.
bool has_path(const Model& model, ServiceView intruder, const Destination& destination) {
  if (std::ranges::any_of(destination.sockets, [](const auto& one) { return !one.addresses.empty(); })) {
    return true;
  }
  return intruder && destination.service.valid() &&
         model::share_a_host(model, model.id_of(intruder), destination.service) &&
         (intruder.network() == "host" ||
          have_common_network(intruder, ServiceView(model[destination.service])));
}

/// Returns the grants of a client, with the declared ports that one of its ranges or host ports includes.
AccessMatrix::Grants effective_grants(const AccessMatrix& matrix, const std::string& client) {
  if (!matrix.clients.contains(client)) return {};
  auto grants = matrix.clients.at(client);
  for (const auto& [granted, span] : matrix.clients.at(client)) {
    const auto& wide = matrix.destinations.at(granted);
    if (wide.is_declared) continue;
    const auto is_included = [&](const Socket& socket) { return socket.overlaps(wide.sockets.front()); };
    for (const auto& [name, destination] : matrix.destinations) {
      if (destination.is_declared && std::ranges::any_of(destination.sockets, is_included)) {
        grants.emplace(name, span);
      }
    }
  }
  return grants;
}

void add_ports(const Model& model, ServiceView service, Breach& breach) {
  const auto matrix = access_matrix(model);
  const bool is_confined = breach.exceptions.empty();
  const auto grants = is_confined ? effective_grants(matrix, service->name) : AccessMatrix::Grants();
  for (const auto& [name, destination] : matrix.destinations) {
    const bool is_open =
        is_confined ? grants.contains(name) : destination.is_declared || name.ends_with(":*");
    if (!is_open || !has_path(model, service, destination)) continue;
    const auto target = destination.service;
    if (target == breach.workload && !destination.is_declared) continue;
    breach.ports.push_back({name, target, is_confined ? grants.at(name) : Span{},
                            target.valid() && model::unauthenticated(model, model[target]).exists()});
  }
  if (!is_confined) breach.ports.push_back({"*:*", {}, {}});
}

void add_data(const Model& model, model::Workload workload, Breach& breach) {
  std::map<std::string, DeclId> secrets;
  for (const auto secret : workload.secrets()) secrets.emplace(model[*secret].path, *secret);
  for (const auto value : model::possible_templates(workload)) {
    for (const auto secret : model::secrets_in(model, value)) {
      secrets.emplace(secret->path, model.id_of(secret));
    }
  }
  for (const auto& [path, id] : secrets) breach.secrets.push_back(id);

  for (const auto& [path, mount] : workload.mounts()) {
    const model::VolumeView volume(model[*mount.volume()]);
    const auto paths = volume.host_path().variants();
    breach.volumes.push_back({*mount.volume(),
                              paths.empty() ? model::docker_volume_name(model, volume) : *paths.front(),
                              !mount.read_only().is_true()});
  }
}

}  // namespace

std::vector<DeclId> breachable(const Model& model) {
  std::vector<DeclId> all;
  for (const auto kind : {schema::BlockType::service, schema::BlockType::app, schema::BlockType::job}) {
    std::ranges::copy(model.of_kind(kind), std::back_inserter(all));
  }
  return all;
}

std::optional<Breach> breach_of(const Model& model, const std::string& name) {
  for (const auto id : breachable(model)) {
    const auto& declaration = model[id];
    if (declaration.name != name && declaration.path != name) continue;
    Breach breach{id};
    const auto workload =
        declaration.kind == schema::BlockType::job ? model::as_service(declaration) : declaration;
    add_data(model, model::Workload(workload), breach);
    add_exceptions(model, model::as<ServiceView>(declaration), breach);
    add_ports(model, model::as<ServiceView>(declaration), breach);
    return breach;
  }
  return std::nullopt;
}

}  // namespace herdc::topology
