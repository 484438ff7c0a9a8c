#include "compiler/model/topology/model_diff.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/model/topology/ensemble.h"
#include "compiler/model/topology/environment.h"
#include "compiler/model/views.h"

namespace herdc::topology {
namespace {

using HostNames = std::vector<std::string>;

model::ServiceView find_service(const model::Model& model, std::string_view name) {
  const auto* service = find_by_name(model, schema::BlockType::service, name);
  return service == nullptr ? model::ServiceView() : model::ServiceView(*service);
}

std::set<std::string> all_host_names(const model::Model& model) {
  std::set<std::string> names;
  for (const auto& host : model.hosts) names.insert(host.name);
  return names;
}

HostNames service_host_names(const model::Model& model, const std::string& service) {
  HostNames names;
  for (const auto host : find_service(model, service).on()) names.push_back(model.hosts[*host].name);
  return names;
}

/// Returns the `hosts` for which membership in `others` equals `wanted`.
HostNames filter_hosts(HostNames hosts, const HostNames& others, bool wanted) {
  const std::set<std::string_view> known(others.begin(), others.end());
  std::erase_if(hosts, [&](const auto& host) { return known.contains(host) != wanted; });
  return hosts;
}

std::vector<model::ServiceView> services_only_in(const model::Model& model, const model::Model& other) {
  auto services = model::all<model::ServiceView>(model);
  std::erase_if(services, [&](auto service) { return bool(find_service(other, service->name)); });
  return services;
}

/// Returns the properties that a rename leaves unchanged: the image, the role and the mount points.
std::vector<std::string> service_fingerprint(const model::Model& model, model::ServiceView service) {
  std::vector<std::string> parts{model[*service.image()].path, service.provides().value_or("")};
  for (const auto& [path, mount] : service.mounts()) parts.push_back(path);
  return parts;
}

using Dependents = std::set<std::pair<schema::BlockType, std::string>>;

Dependents dependents_of(const model::Model& model, model::ServiceView service) {
  Dependents dependents;
  for (const auto& edge : model.edges) {
    if (edge.to == model.id_of(service)) dependents.emplace(model[edge.from].kind, model[edge.from].name);
  }
  return dependents;
}

/// Returns the `added` services that may be `removed` under a new name. If any dependents of `removed` still
/// exist, one of them must now depend on the candidate.
std::vector<model::ServiceView> rename_candidates(const model::Model& before, model::ServiceView removed,
                                                  const model::Model& after,
                                                  std::vector<model::ServiceView> added) {
  auto dependents = dependents_of(before, removed);
  std::erase_if(dependents, [&](const auto& one) { return !find_by_name(after, one.first, one.second); });
  const auto is_dependent = [&](const auto& one) { return dependents.contains(one); };
  std::erase_if(added, [&](auto service) {
    return service_fingerprint(after, service) != service_fingerprint(before, removed) ||
           (!dependents.empty() && std::ranges::none_of(dependents_of(after, service), is_dependent));
  });
  return added;
}

/// Returns the host path of the ensemble's `data_dir`, or null if there is none.
const model::Value* ensemble_data_path(const model::Model& model, model::ServiceView service) {
  const auto ensemble = service ? ensemble_of(model, service) : std::nullopt;
  if (!ensemble) return nullptr;
  return model::as<model::VolumeView>(model, service.mounts()[ensemble->data_dir].volume()).host_path().raw();
}

/// Returns the number that the container receives for a named port, or "" if it receives none.
std::string port_in_environment(model::ServiceView service, const std::string& port, model::HostId host) {
  if (const auto value = service.env()[port_variable(port)].at(host).text()) return *value;
  const auto listen = service.ports()[port].listen();
  return listen ? std::to_string(*listen) : "";
}

}  // namespace

const model::Declaration* find_by_name(const model::Model& model, schema::BlockType kind,
                                       std::string_view name) {
  if (model.by_kind.empty()) return nullptr;  // the empty model of a new or removed cluster
  const auto& ids = model.by_kind[static_cast<std::size_t>(kind)];
  const auto name_of = [&](model::DeclId id) { return std::string_view(model[id].name); };
  const auto found = std::ranges::lower_bound(ids, name, NaturalLess{}, name_of);
  return found != ids.end() && name_of(*found) == name ? &model[*found] : nullptr;
}

std::map<std::string, std::string> hosts_by_address(const model::Model& model) {
  std::map<std::string, std::string> names;
  for (const auto& host : model.hosts) {
    if (!host.address.empty()) names.emplace(host.address, host.name);
  }
  return names;
}

HostRenames renamed_hosts(const model::Model& before, const model::Model& after) {
  const auto old_names = all_host_names(before), new_names = all_host_names(after);
  const auto new_hosts = hosts_by_address(after);
  HostRenames renames;
  for (const auto& [address, name] : hosts_by_address(before)) {
    if (const auto found = new_hosts.find(address);
        found != new_hosts.end() && !new_names.contains(name) && !old_names.contains(found->second)) {
      renames.emplace(name, found->second);
    }
  }
  return renames;
}

ServiceRenames::ServiceRenames(const model::Model& before, const model::Model& after) {
  const auto added = services_only_in(after, before);
  if (added.empty()) return;
  std::map<std::string, std::vector<std::string>> replaced;
  for (const auto removed : services_only_in(before, after)) {
    if (const auto candidates = rename_candidates(before, removed, after, added); candidates.size() == 1) {
      replaced[candidates.front()->name].push_back(removed->name);
    }
  }
  for (const auto& [name, names] : replaced) {
    if (names.size() == 1) old_names_.emplace(name, names.front());
  }
}

const std::string& ServiceRenames::old_name(const std::string& service) const {
  const auto found = old_names_.find(service);
  return found == old_names_.end() ? service : found->second;
}

void ServiceRenames::add_hint(const std::string& service, diagnostics::Diagnostic& diagnostic) const {
  if (old_names_.contains(service)) {
    diagnostic.with_hint(fmt::format("`{}` replaces `{}`: keep the old name while you change its hosts",
                                     service, old_name(service)));
  }
}

bool MembershipChange::loses_quorum() const {
  const bool moves_single_member = kept.empty() && removed.size() < 2;
  return !moves_single_member && !added.empty() && kept.size() < quorum_of(new_size());
}

std::size_t MembershipChange::count_renamed(const HostRenames& renames) const {
  return static_cast<std::size_t>(std::ranges::count_if(removed, [&](const auto& host) {
    return renames.contains(host) && std::ranges::find(added, renames.at(host)) != added.end();
  }));
}

bool MembershipChange::loses_state(const HostRenames& renames) const {
  const auto renamed = count_renamed(renames);
  return (kept.empty() && !added.empty() && !removed.empty()) || (renamed > 0 && renamed * 2 >= old_size());
}

MembershipChange membership_change(const model::Model& before, const model::Model& after,
                                   const std::string& service, const HostRenames& renames,
                                   const std::string& old_name) {
  auto old_hosts = service_host_names(before, old_name.empty() ? service : old_name);
  for (auto& host : old_hosts) {
    if (renames.contains(host)) host = renames.at(host);
  }
  const auto new_hosts = service_host_names(after, service);
  return {filter_hosts(new_hosts, old_hosts, false), filter_hosts(old_hosts, new_hosts, false),
          filter_hosts(new_hosts, old_hosts, true)};
}

std::vector<KeptHost> kept_hosts(const model::Model& before, const model::Model& after,
                                 const std::string& service) {
  std::map<std::string_view, model::HostId> old_hosts;
  for (const auto host : find_service(before, service).on()) {
    old_hosts.emplace(before.hosts[*host].name, *host);
  }
  std::vector<KeptHost> kept;
  for (const auto host : find_service(after, service).on()) {
    if (const auto found = old_hosts.find(after.hosts[*host].name); found != old_hosts.end()) {
      kept.push_back({found->second, *host});
    }
  }
  return kept;
}

bool keeps_ensemble_data(const model::Model& before, const model::Model& after, const std::string& service) {
  const auto* old_path = ensemble_data_path(before, find_service(before, service));
  const auto* new_path = ensemble_data_path(after, find_service(after, service));
  return old_path != nullptr && new_path != nullptr && same(*old_path, *new_path);
}

std::vector<FixedPortChange> changed_fixed_ports(const model::Model& before, const model::Model& after,
                                                 const std::string& service) {
  if (!keeps_ensemble_data(before, after, service)) return {};
  const auto old_service = find_service(before, service), new_service = find_service(after, service);
  const auto ensemble = ensemble_of(after, new_service);
  const auto hosts = kept_hosts(before, after, service);
  std::vector<FixedPortChange> changes;
  for (const auto& name : ensemble->fixed_ports) {
    for (const auto host : hosts) {
      const auto old_port = port_in_environment(old_service, name, host.before);
      const auto new_port = port_in_environment(new_service, name, host.after);
      if (old_port.empty() || new_port.empty() || old_port == new_port) continue;
      const auto port = new_service.ports()[name];
      changes.push_back({name, old_port, new_port, port ? port.span() : new_service->span});
      break;
    }
  }
  return changes;
}

}  // namespace herdc::topology
