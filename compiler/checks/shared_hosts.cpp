#include "compiler/checks/shared_hosts.h"

#include <fmt/format.h>

#include <map>
#include <set>
#include <tuple>

#include "compiler/checks/queries.h"
#include "compiler/model/instances.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/topology/ssh.h"
#include "compiler/model/workloads.h"

namespace herdc::checks {
namespace {

/// A jump host, a name or address, and an SSH port. Hosts with a common locator are the same machine.
using Locator = std::tuple<std::string, std::string, std::int64_t>;

/// The resources that one environment occupies on a host.
struct Footprint {
  const model::Host* host = nullptr;
  bool is_agent = false;
  std::set<Locator> locators = {};
  std::set<std::string> containers = {};
  std::set<std::string> paths = {};  ///< those that are mounted writable
  std::set<std::string> read_paths = {};
  std::vector<model::TakenPort> ports = {};
};

std::set<Locator> locators_of(const Model& model, HostId id) {
  constexpr std::int64_t default_port = 22;
  const auto ssh = topology::ssh_target(model, id);
  const auto jump_host = ssh.jump_host.substr(ssh.jump_host.find('@') + 1);  // without the user, if any
  std::set<Locator> locators;
  if (!ssh.is_local) locators.emplace(jump_host, ssh.host, ssh.port.value_or(default_port));
  // A private address identifies a machine only together with its jump host.
  if (const auto& address = model.hosts[id].address; !address.empty()) {
    locators.emplace(topology::is_public_address(address) ? "" : jump_host, address, default_port);
  }
  return locators;
}

std::map<HostId, Footprint> footprints_of(const Model& model) {
  std::map<HostId, Footprint> footprints;
  for (const auto kind : {schema::BlockType::machines, schema::BlockType::slaves}) {
    for (const auto group : model.of_kind(kind)) {
      for (const auto id : model.hosts_of(group)) {
        footprints[id] = {&model.hosts[id], kind == schema::BlockType::slaves, locators_of(model, id)};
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

/// Describes each conflict between two footprints on one machine.
std::set<std::string> conflicts_between(const Footprint& ours, const Footprint& theirs) {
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

}  // namespace

void check_shared_hosts(const Model& model, const Model& other, DiagnosticSink& sink) {
  const auto theirs = footprints_of(other);
  std::map<Locator, const Footprint*> by_locator;
  for (const auto& [id, footprint] : theirs) {
    for (const auto& locator : footprint.locators) by_locator.emplace(locator, &footprint);
  }

  const auto [first, second] = std::minmax(model.environment, other.environment);
  std::set<DeclId> reported;
  for (const auto& [id, ours] : footprints_of(model)) {
    for (const auto& locator : ours.locators) {
      const auto match = by_locator.find(locator);
      if (match == by_locator.end()) continue;
      const auto conflicts = conflicts_between(ours, *match->second);
      if (conflicts.empty() || !reported.insert(ours.host->machines).second) continue;
      const auto& group = model[ours.host->machines];
      const auto mark = sink.mark();
      auto& finding =
          sink.report(catalog::environments_conflict, group.span, first, second, std::get<1>(locator));
      for (const auto& conflict : conflicts) finding.with_note({}, conflict);
      finding.with_hint("give each environment its own hosts, or its own service names, ports and paths");
      model::attach_owner(group, mark, sink);
      model::name_instances(model, mark, sink);
    }
  }
}

}  // namespace herdc::checks
