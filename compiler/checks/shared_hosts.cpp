#include "compiler/checks/shared_hosts.h"

#include <fmt/format.h>

#include <map>
#include <set>
#include <tuple>

#include "compiler/checks/queries.h"
#include "compiler/model/instances.h"
#include "compiler/model/ssh.h"
#include "compiler/model/tables.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/workloads.h"

namespace herdc::checks {
namespace {

/// A jump host, a name or address, and an SSH port. Hosts with a common locator are the same machine.
using Locator = std::tuple<std::string, std::string, std::int64_t>;

/// The resources that one environment occupies on a host, or the virtual IP address of a proxy.
struct Footprint {
  const model::Declaration* owner = nullptr;  ///< the group of the host, or the proxy
  const model::Host* host = nullptr;          ///< null for a virtual IP address
  bool is_agent = false;
  std::set<Locator> locators = {};
  std::set<std::string> containers = {};
  std::set<std::string> paths = {};  ///< those that are mounted writable
  std::set<std::string> read_paths = {};
  std::vector<model::TakenPort> ports = {};
};

constexpr std::int64_t default_ssh_port = 22;

/// Returns the jump host of a host without its user, or "".
std::string jump_host_of(const Model& model, HostId id) {
  const auto jump_host = model::ssh_target(model, id).jump_host;
  return jump_host.substr(jump_host.find('@') + 1);
}

/// Locates an address that the host `id` has. A private one identifies a machine only together with the jump
/// host.
Locator address_locator(const Model& model, HostId id, const std::string& address) {
  return {topology::is_public_address(address) ? "" : jump_host_of(model, id), address, default_ssh_port};
}

std::set<Locator> locators_of(const Model& model, HostId id) {
  const auto ssh = model::ssh_target(model, id);
  std::set<Locator> locators;
  if (!ssh.is_local) locators.emplace(jump_host_of(model, id), ssh.host, ssh.port.value_or(default_ssh_port));
  if (const auto& address = model.hosts[id].address; !address.empty()) {
    locators.insert(address_locator(model, id, address));
  }
  return locators;
}

std::map<HostId, Footprint> host_footprints(const Model& model) {
  std::map<HostId, Footprint> footprints;
  for (const auto kind : {schema::BlockType::machines, schema::BlockType::slaves}) {
    for (const auto group : model.of_kind(kind)) {
      for (const auto id : model.hosts_of(group)) {
        const auto& host = model.hosts[id];
        footprints[id] = {.owner = &model[host.machines],
                          .host = &host,
                          .is_agent = kind == schema::BlockType::slaves,
                          .locators = locators_of(model, id)};
      }
    }
  }
  for (const auto service : all<ServiceView>(model)) {
    for (const auto host : service.on()) {
      auto& footprint = footprints[*host];
      footprint.containers.insert(service->name);
      for (const auto& [name, entry] : service.ports().items()) {
        if (const auto port = model::taken_port(model, *service, entry, *host)) {
          footprint.ports.push_back(*port);
        }
      }
    }
  }
  const auto mounts = model::mounts_by_host(model);
  for (auto& [id, footprint] : footprints) {
    for (const auto& mount : mounts[id.index]) {
      if (!mount.path.empty()) (mount.read_only ? footprint.read_paths : footprint.paths).insert(mount.path);
    }
  }
  return footprints;
}

std::vector<Footprint> footprints_of(const Model& model) {
  std::vector<Footprint> footprints;
  for (auto& [id, footprint] : host_footprints(model)) footprints.push_back(std::move(footprint));
  for (const auto proxy : all<model::ProxyView>(model)) {
    const auto address = proxy.vip().address();
    if (!address) continue;
    auto& locators = footprints.emplace_back(Footprint{.owner = &*proxy}).locators;
    for (const auto host : proxy.on()) locators.insert(address_locator(model, *host, *address));
  }
  return footprints;
}

/// Describes each conflict between two footprints with a common locator.
std::set<std::string> conflicts_between(const Footprint& ours, const Footprint& theirs) {
  if (ours.host == nullptr && theirs.host == nullptr) return {"both use it as the `vip` of a proxy"};
  if (ours.host == nullptr || theirs.host == nullptr) {
    return {"it is a host in one, and a `vip` in the other"};
  }
  std::set<std::string> conflicts;
  if (const auto [first, second] = std::minmax(ours.host->name, theirs.host->name); first != second) {
    conflicts.insert(
        fmt::format("a host has only one name, but this one is both `{}` and `{}`", first, second));
  }
  if (ours.is_agent && theirs.is_agent) conflicts.insert("both provision it as an agent");
  for (const auto& name : ours.containers) {
    if (theirs.containers.contains(name)) {
      conflicts.insert(fmt::format("both run a container named `{}`", name));
    }
  }
  for (const auto& port : ours.ports) {
    for (const auto& other : theirs.ports) {
      if (model::ports_conflict(port, other)) {
        conflicts.insert(
            fmt::format("both use port {}/{}", std::max(port.number, other.number), port.protocol));
      }
    }
  }
  for (const auto& path : ours.paths) {
    for (const auto& other : theirs.paths) {
      if (is_within(path, other) || is_within(other, path)) {
        conflicts.insert(fmt::format("both write to `{}`", std::max(path, other)));
      }
    }
  }
  for (const auto& [reader, writer] : {std::pair(&ours, &theirs), std::pair(&theirs, &ours)}) {
    for (const auto& inner : reader->read_paths) {
      for (const auto& outer : writer->paths) {
        if (inner == outer || !is_within(inner, outer)) continue;
        conflicts.insert(
            fmt::format("one mounts `{}`, which the other can replace with a symbolic link", inner));
      }
    }
  }
  return conflicts;
}

void report_conflicts(const Model& model, const Model& other, const Footprint& ours, const Locator& locator,
                      const std::set<std::string>& conflicts, DiagnosticSink& sink) {
  const auto [first, second] = std::minmax({model.environment_label(), other.environment_label()});
  const auto mark = sink.mark();
  auto& finding = sink.report(catalog::environments_conflict, ours.owner->span, first, second,
                              ours.host != nullptr ? "host" : "address", std::get<1>(locator));
  for (const auto& conflict : conflicts) finding.with_note({}, conflict);
  if (ours.host != nullptr) {
    finding.with_hint("give each environment its own hosts, or its own service names, ports and paths");
  } else {
    // With this note, a suppression for the hosts' network also covers the address.
    const auto& host = model.hosts[*model::ProxyView(*ours.owner).on().front()];
    finding.with_note(model[host.machines].span, "the proxy runs on these hosts")
        .with_hint("give each environment its own `vip`");
  }
  model::attach_owner(*ours.owner, mark, sink);
  model::name_instances(model, mark, sink);
}

}  // namespace

void check_shared_hosts(const Model& model, const Model& other, DiagnosticSink& sink) {
  const auto theirs = model::derived(other, footprints_of);
  std::map<Locator, const Footprint*> by_locator;
  for (const auto& footprint : *theirs) {
    for (const auto& locator : footprint.locators) by_locator.emplace(locator, &footprint);
  }

  std::set<const model::Declaration*> reported;
  for (const auto own = model::derived(model, footprints_of); const auto& ours : *own) {
    for (const auto& locator : ours.locators) {
      const auto match = by_locator.find(locator);
      if (match == by_locator.end()) continue;
      const auto conflicts = conflicts_between(ours, *match->second);
      if (conflicts.empty() || !reported.insert(ours.owner).second) continue;
      report_conflicts(model, other, ours, locator, conflicts, sink);
    }
  }
}

void check_retired_hosts(const Model& model, const std::vector<const Model*>& others, DiagnosticSink& sink) {
  auto unknown = model.retired_elsewhere;
  for (const auto* other : others) {
    if (other->hosts.size() == 0) return;
    for (const auto& host : other->hosts) {
      if (host.is_retired) unknown.erase(host.name);
    }
  }
  for (const auto& [name, span] : unknown) {
    sink.report(catalog::unknown_host, span, name).with_hint(model::unknown_retired_host_hint);
  }
}

}  // namespace herdc::checks
