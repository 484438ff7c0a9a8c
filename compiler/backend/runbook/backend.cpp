#include "compiler/backend/runbook/backend.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/backend/runbook/jobs.h"
#include "compiler/backend/runbook/lineage.h"
#include "compiler/backend/runbook/markdown.h"
#include "compiler/backend/runbook/network.h"
#include "compiler/formats/artifact/lines.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/ensemble.h"
#include "compiler/model/views.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::runbook {
namespace {

using artifact::Lines;
using model::DeclId;
using model::HostId;
using model::Model;
using model::ServiceView;
using ProvenanceGraph = std::vector<Span>;

void add_heading(Lines& lines, std::string_view title) {
  lines.add("").add(fmt::format("## {}", title));
}

void add_table_header(Lines& lines, const std::vector<std::string>& titles, Span origin = {}) {
  lines.add("", origin).add(row(titles), origin).add(rule(titles.size()), origin);
}

void add_steps(Lines& lines, const std::vector<std::string>& steps) {
  lines.add("");
  for (std::size_t i = 0; i < steps.size(); ++i) lines.add(fmt::format("{}. {}", i + 1, steps[i]));
}

// --- Origins, for `herdc blame` ---

/// Returns the span of the only service, which the sections about services then depend on. Returns an unknown
/// span if there are several, because removing one would not remove those sections.
Span only_service_span(const Model& model) {
  const auto services = model.of_kind(schema::BlockType::service);
  return services.size() == 1 ? model[services.front()].span : Span{};
}

/// Appends the spans of the values that may give the hosts of `service` their ordinals.
void add_ordinal_origins(ProvenanceGraph& origins, const Model& model, ServiceView service) {
  if (!model.ordinals.contains(service->name)) return;
  for (const auto span : model::per_host_spans(service)) origins.push_back(span);
}

/// Returns the spans that determine the name, the hosts and the start position of a service.
ProvenanceGraph start_order_origins(const backend::Input& input, DeclId id) {
  const ServiceView service(input.model[id]);
  ProvenanceGraph origins{service->span, service.name().span(), service.on().span(), service.after().span()};
  const auto& waits = input.graph.order_origins_for(id);
  origins.insert(origins.end(), waits.begin(), waits.end());
  return origins;
}

/// Returns the spans that place services on hosts. An edit of any of them can change any host's row.
ProvenanceGraph placement_origins(const backend::Input& input) {
  ProvenanceGraph origins;
  for (const auto id : input.graph.start_order) {
    const auto own = start_order_origins(input, id);
    origins.insert(origins.end(), own.begin(), own.end());
    add_ordinal_origins(origins, input.model, ServiceView(input.model[id]));
  }
  return origins;
}

// --- Inventory ---

/// Lists the services on `host` in start order, each with the host's ordinal if it has one: "zookeeper 1,
/// web".
std::string services_on(const backend::Input& input, HostId host) {
  const auto& model = input.model;
  std::vector<std::string> names;
  for (const auto id : input.graph.start_order) {
    if (std::ranges::count(model.hosts_of(id), host) == 0) continue;
    const auto& name = model[id].name;
    const auto ordinals = model.ordinals.find(name);
    names.push_back(ordinals == model.ordinals.end()
                        ? name
                        : fmt::format("{} {}", name, ordinals->second.at(model.hosts[host].name)));
  }
  return join(names, ", ");
}

void add_agent_pool(Lines& lines, const Model& model, model::SlavesView pool) {
  const auto hosts = model.hosts_of(model.id_of(pool));
  if (hosts.empty()) return;
  lines.add("", pool->span);
  lines.add(fmt::format("{} `{}`: {} host{}, {} to {}, provisioned by {}.",
                        model::runs_on(model, *pool, "nomad") ? "Nomad clients" : "Mesos agents", pool->name,
                        hosts.size(), hosts.size() == 1 ? "" : "s", code(model.hosts[hosts.front()].name),
                        code(model.hosts[hosts.back()].name), code("slaves/" + pool->name + "/provision.sh")),
            {pool->span, pool.hosts().span()});
}

void add_hosts(Lines& lines, const backend::Input& input) {
  const auto& model = input.model;
  add_heading(lines, "Hosts");
  auto origins = placement_origins(input);
  origins.insert(origins.begin(), Span{});
  for (const auto group : model.of_kind(schema::BlockType::machines)) {
    lines.add("", model[group].span).add(fmt::format("`{}`:", model[group].name), model[group].span);
    add_table_header(lines, {"Host", "Address", "Rack", "Services"}, model[group].span);
    for (const auto id : model.hosts_of(group)) {
      const auto& host = model.hosts[id];
      const auto rack = host.rack.empty() ? "" : code(host.rack);
      origins.front() = host.span;
      lines.add(row({host.name, host.address, rack, services_on(input, id)}), origins);
    }
  }
  for (const auto pool : model::all<model::SlavesView>(model)) add_agent_pool(lines, model, pool);
}

/// Returns the services that run on any host of `group`, in start order.
std::vector<DeclId> services_of_group(const backend::Input& input, DeclId group) {
  const auto is_in_group = [&](HostId host) { return input.model.hosts[host].machines == group; };
  std::vector<DeclId> services;
  for (const auto id : input.graph.start_order)
    if (std::ranges::any_of(input.model.hosts_of(id), is_in_group)) services.push_back(id);
  return services;
}

void add_start_order(Lines& lines, const backend::Input& input) {
  const auto& model = input.model;
  if (input.graph.start_order.empty()) return;
  Lines introduction(model[model.cluster].span);
  add_heading(introduction, "Start order");
  introduction.add("").add(
      "After a reboot, Docker restarts the containers in any order. The boot unit then runs the machine "
      "group's\n"
      "script, which runs the service scripts in the order below. On a new host, run that script manually.");
  lines.append(introduction, std::array{only_service_span(model)});
  for (const auto group : model.of_kind(schema::BlockType::machines)) {
    const auto services = services_of_group(input, group);
    if (services.empty()) continue;
    Lines caption(model[group].span);
    caption.add("").add(code("core/" + model[group].name + "-up.sh") + ":").add("");
    lines.append(caption, std::array{ServiceView(model[services.front()]).on().span()});
    std::size_t position = 0;
    for (const auto id : services)
      lines.add(fmt::format("{}. {}", ++position, code("core/" + model[id].name + ".sh")),
                start_order_origins(input, id));
  }
}

/// Formats a volume's host path, or one path for each host if they differ.
std::string format_host_path(const Model& model, const model::Value& path) {
  const auto* per_host = path.get<model::PerHost>();
  if (per_host == nullptr) return code(model::word(model, path));
  std::vector<std::string> paths;
  for (const auto& [host, value] : per_host->values)
    paths.push_back(code(model::word(model, value)) + " on " + model.hosts[host].name);
  return join(paths, ", ");
}

void add_data_directories(Lines& lines, const Model& model) {
  std::optional<Span> first_mount;
  for (const auto service : model::all<ServiceView>(model))
    for (const auto& [target, mount] : service.mounts()) {
      const model::VolumeView volume(model[*mount.volume()]);
      const auto path = volume.host_path();
      const auto name = model::docker_volume_name(model, *volume);
      if (!path && name.empty()) continue;
      if (!first_mount) {
        first_mount = mount.span();
        Lines header(model[model.cluster].span);
        add_heading(header, "Data directories");
        add_table_header(header, {"Service", "Host path", "Container path", "Volume"});
        lines.append(header, std::array{*first_mount});
      }
      const auto hosts = volume->host_readings.empty() ? Span{} : service.on().span();
      const auto place = path ? format_host_path(model, *path.raw()) : "Docker volume " + code(name);
      lines.add(row({service->name, place, code(target), volume->name}),
                {volume->span, mount.span(), path ? path.span() : volume.external().span(), hosts,
                 service->span, service.name().span()});
    }
  if (!first_mount) return;
  const std::array origins{model[model.cluster].span, *first_mount};
  lines.add("", origins).add("The scripts never delete data or unmanaged containers.", origins);
}

// --- Procedures ---

/// A service with several members that need a quorum.
struct QuorumService {
  ServiceView service;
  topology::Ensemble ensemble;
  std::size_t members;
  ProvenanceGraph origins;  ///< the spans that name the service, place it and make it an ensemble
};

std::vector<QuorumService> quorum_services(const Model& model) {
  std::vector<QuorumService> found;
  for (const auto service : model::all<ServiceView>(model)) {
    const auto ensemble = topology::ensemble_of(model, service);
    const auto members = model.hosts_of(model.id_of(service)).size();
    if (!ensemble || members < 2) continue;
    ProvenanceGraph origins{service->span, service.name().span(), service.on().span(),
                            service.ensemble() ? service.ensemble().span() : service.image().span()};
    add_ordinal_origins(origins, model, service);
    found.push_back({service, *ensemble, members, std::move(origins)});
  }
  return found;
}

/// Returns the span of the first mount of any service, or std::nullopt if no service has one.
std::optional<Span> first_mount_span(const Model& model) {
  for (const auto service : model::all<ServiceView>(model))
    for (const auto& [target, mount] : service.mounts()) return mount.span();
  return std::nullopt;
}

void add_quorums(Lines& lines, const std::vector<QuorumService>& quorums) {
  if (quorums.empty()) return;
  Lines header(quorums.front().service->span);
  add_heading(header, "Quorums");
  header.add("").add("These services need more than half of their members. Replace one member at a time.");
  add_table_header(header, {"Service", "Members", "Quorum", "Tolerated failures"});
  lines.append(header, quorums.front().origins);
  for (const auto& entry : quorums) {
    const auto quorum = topology::quorum_of(entry.members);
    lines.add(row({entry.service->name, std::to_string(entry.members), std::to_string(quorum),
                   std::to_string(entry.members - quorum)}),
              entry.origins);
  }
}

void add_troubleshooting(Lines& lines) {
  add_heading(lines, "Troubleshoot an unhealthy service");
  lines.add("").add("Run these commands as root on the affected host:");
  add_steps(lines,
            {"`core/SERVICE.sh --status` shows the state, and `docker logs --tail 50 SERVICE` the log.",
             "`core/SERVICE.sh --plan` shows any drift from the declared state, and changes nothing.",
             "`core/SERVICE.sh` restores the declared state. It is idempotent."});
}

void add_host_replacement(Lines& lines, const Model& model, const std::vector<QuorumService>& quorums) {
  std::size_t number = 0;
  const auto add_step = [&](std::string_view text, Span origin = {}) {
    lines.add(fmt::format("{}. {}", ++number, text), origin);
  };
  add_heading(lines, "Replace a host");
  lines.add("");
  add_step(
      "Give the new host the name and address of the old one, and make sure that the old one stays off.");
  add_step("Run `machines/GROUP/prepare.sh` on it.");
  if (const auto mount = first_mount_span(model)) {
    add_step("Mount its data disks, and restore the data directories from the latest backup.", *mount);
    if (!quorums.empty()) {
      auto origins = quorums.front().origins;
      origins.push_back(*mount);
      lines.add(
          "   Skip the directories of quorum services: an empty member copies its data from the others.",
          origins);
    }
  }
  add_step("Run `core/GROUP-up.sh` on it.");
}

/// Adds the procedure that tests/scenarios/cases/replace-host-new-name.sh tests.
void add_member_replacement(Lines& lines, const QuorumService& quorum) {
  if (!quorum.ensemble.changes_members_live) return;
  const auto& name = quorum.service->name;
  Lines section(quorum.service->span);
  add_heading(section, fmt::format("Replace a member of {} with a host of a different name", name));
  add_steps(
      section,
      {"Replace the old host with the new one in the source, rebuild, and copy the output to all hosts.",
       fmt::format("Run `machines/GROUP/prepare.sh` and `core/{}.sh` on the new host.", name),
       fmt::format("Run `core/{}-members.sh` on one remaining member.", name),
       fmt::format("Run `core/{}.sh` on all remaining members.", name)});
  auto origins = quorum.origins;
  origins.push_back(quorum.service.rolling_update().span());
  lines.append(section, origins);
}

/// Adds the procedure that tests/scenarios/cases/quorum-loss.sh tests. It applies only to members that store
/// their ordinal with their data.
void add_quorum_recovery(Lines& lines, const Model& model, const QuorumService& quorum) {
  const auto& name = quorum.service->name;
  if (!model.ordinals.contains(name)) return;
  Lines section(quorum.service->span);
  add_heading(section, fmt::format("Recover {} when fewer than {} members are healthy", name,
                                   topology::quorum_of(quorum.members)));
  add_steps(
      section,
      {fmt::format("Run `core/{}.sh` on each remaining host. The gate never blocks a stopped member.", name),
       "If hosts are permanently lost, follow \"Replace a host\" for each of them, but skip the last step.",
       fmt::format(
           "Run `docker stop {}` on a host that still has its data, and copy its data directories to each\n"
           "   new host, preserving ownership. In each copy, set the stored server ID (`myid` for "
           "ZooKeeper)\n"
           "   to the new host's number, which follows the service's name in the table of hosts.",
           name),
       fmt::format("Run `core/{}.sh` on all hosts of the service.", name)});
  lines.append(section, quorum.origins);
}

void add_restore(Lines& lines, const Model& model) {
  const auto mount = first_mount_span(model);
  if (!mount) return;
  Lines section(model[model.cluster].span);
  add_heading(section, "Restore from a backup");
  section.add("").add(
      "herdc does not create backups. To restore your own, do this on each host of the service:");
  add_steps(section,
            {"Run `docker stop SERVICE`. Do this on all hosts before you continue.",
             "Move the data directory aside, and put the backup in its place with the same ownership.",
             "Run `core/SERVICE.sh`."});
  lines.append(section, std::array{*mount});
}

void add_procedures(Lines& lines, const Model& model) {
  if (model.of_kind(schema::BlockType::service).empty()) return;
  const auto quorums = quorum_services(model);
  add_quorums(lines, quorums);
  Lines general(model[model.cluster].span);
  add_troubleshooting(general);
  add_host_replacement(general, model, quorums);
  lines.append(general, std::array{only_service_span(model)});
  for (const auto& quorum : quorums) add_member_replacement(lines, quorum);
  for (const auto& quorum : quorums) add_quorum_recovery(lines, model, quorum);
  add_restore(lines, model);
}

}  // namespace

void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink&) {
  const auto& cluster = input.model[input.model.cluster];
  Lines lines(cluster.span);
  lines.add("# Runbook of " + input.tree).add("");
  lines.add(
      "This page lists the cluster's hosts, services and data, and the recovery procedures for on-call "
      "operators.\n"
      "herdc generates it from the same source as the scripts. Paths are relative to this directory. Every "
      "script\n"
      "has `--help`, and `--plan` for a dry run.");
  add_hosts(lines, input);
  add_start_order(lines, input);
  add_jobs(lines, input.model);
  add_data_directories(lines, input.model);
  add_procedures(lines, input.model);
  add_network_services(lines, input.model);
  add_lineage(lines, input.images.lineage);
  tree.add(lines.finish("RUNBOOK.md", "cluster " + cluster.name, false));
}

}  // namespace herdc::runbook
