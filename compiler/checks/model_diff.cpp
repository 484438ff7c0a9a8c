#include "compiler/checks/model_diff.h"

#include <algorithm>
#include <set>

#include "compiler/model/topology/ensemble.h"
#include "compiler/model/views.h"

namespace herdc::checks {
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

bool MembershipChange::loses_quorum() const {
  const bool moves_single_member = kept.empty() && removed.size() < 2;
  return !moves_single_member && !added.empty() && kept.size() < topology::quorum_of(new_size());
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

MembershipChange membership_change(HostNames old_hosts, const HostNames& new_hosts,
                                   const HostRenames& renames) {
  for (auto& host : old_hosts) {
    if (renames.contains(host)) host = renames.at(host);
  }
  return {filter_hosts(new_hosts, old_hosts, false), filter_hosts(old_hosts, new_hosts, false),
          filter_hosts(new_hosts, old_hosts, true)};
}

MembershipChange membership_change(const model::Model& before, const model::Model& after,
                                   const std::string& service, const HostRenames& renames) {
  return membership_change(service_host_names(before, service), service_host_names(after, service), renames);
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

}  // namespace herdc::checks
