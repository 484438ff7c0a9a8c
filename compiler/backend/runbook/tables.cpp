#include "compiler/backend/runbook/tables.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/backend/runbook/markdown.h"
#include "compiler/backend/runbook/procedures.h"
#include "compiler/base/text.h"
#include "compiler/model/made_for_hosts.h"

namespace herdc::runbook {
namespace {

namespace field = schema::field;
using model::DeclId;
using model::HostId;
using model::Model;

void add_table(artifact::Lines& lines, const std::vector<std::string>& heads) {
  lines.add(row(heads)).add(rule(heads.size()));
}

std::string script(const model::Declaration& service) {
  return code("core/" + service.name + ".sh");
}

bool runs_on(const Model& model, DeclId service, HostId host) {
  const auto hosts = model.hosts_of(service);
  return std::find(hosts.begin(), hosts.end(), host) != hosts.end();
}

/// Of a service in a list that begins with what starts first.
std::vector<Span> places_in_order(const backend::Input& input, DeclId id) {
  const auto& service = input.model[id];
  std::vector places{service.span, model::place(service, field::service::name),
                     model::place(service, field::service::on), model::place(service, field::service::after)};
  const auto& waits = input.graph.places_of_waits(id);
  places.insert(places.end(), waits.begin(), waits.end());
  return places;
}

/// What says where the services run: any of them may come to this machine.
std::vector<Span> places_of_services(const backend::Input& input) {
  std::vector<Span> places;
  for (const auto id : input.graph.start_order) {
    const auto& service = input.model[id];
    auto own = places_in_order(input, id);
    if (input.model.ordinals.contains(service.name))
      for (const auto place : model::made_for_hosts(service)) own.push_back(place);
    places.insert(places.end(), own.begin(), own.end());
  }
  return places;
}

/// "zookeeper 1, marathon": with the number that the data on this machine belongs to.
std::string services_of(const backend::Input& input, HostId host) {
  const auto& model = input.model;
  std::vector<std::string> names;
  for (const auto id : input.graph.start_order) {
    if (!runs_on(model, id, host)) continue;
    const auto& service = model[id];
    const auto numbers = model.ordinals.find(service.name);
    names.push_back(numbers == model.ordinals.end()
                        ? service.name
                        : fmt::format("{} {}", service.name, numbers->second.at(model.hosts[host].name)));
  }
  return join(names, ", ");
}

void add_pool(artifact::Lines& lines, const Model& model, DeclId id) {
  const auto hosts = model.hosts_of(id);
  const auto& pool = model[id];
  if (hosts.empty()) return;
  lines.add("", pool.span);
  lines.add(fmt::format("Mesos agents `{}`: {}, {} to {}, each by {}.", pool.name,
                        hosts.size() == 1 ? "one machine" : fmt::format("{} machines", hosts.size()),
                        code(model.hosts[hosts.front()].name), code(model.hosts[hosts.back()].name),
                        code("slaves/" + pool.name + "/provision.sh")),
            {pool.span, model::place(pool, field::slaves::hosts)});
}

/// Every service that runs on one of the group's machines, in the order of the whole cluster.
std::vector<DeclId> services_of_group(const backend::Input& input, DeclId group) {
  std::vector<DeclId> result;
  for (const auto service : input.graph.start_order) {
    const auto hosts = input.model.hosts_of(service);
    if (std::any_of(hosts.begin(), hosts.end(),
                    [&](HostId host) { return input.model.hosts[host].machines == group; }))
      result.push_back(service);
  }
  return result;
}

/// The directory, or that of each host where they differ.
std::string directory(const Model& model, const model::Value& path) {
  const auto* table = path.get<model::PerHost>();
  if (table == nullptr) return code(model::word(model, path));
  std::vector<std::string> rows;
  for (const auto& [host, own] : table->values)
    rows.push_back(code(model::word(model, own)) + " on " + model.hosts[host].name);
  return join(rows, ", ");
}

}  // namespace

void add_machines(artifact::Lines& lines, const backend::Input& input) {
  const auto& model = input.model;
  lines.add("").add("## Machines");
  for (const auto group : model.of_kind(schema::BlockType::machines)) {
    lines.add("").add(fmt::format("`{}`:", model[group].name), model[group].span).add("");
    add_table(lines, {"machine", "address", "rack", "runs"});
    auto origins = places_of_services(input);
    origins.insert(origins.begin(), Span{});
    for (const auto id : model.hosts_of(group)) {
      const auto& host = model.hosts[id];
      const auto rack = host.rack.empty() ? "" : code(host.rack);
      origins.front() = host.span;
      lines.add(row({host.name, host.address, rack, services_of(input, id)}), origins);
    }
  }
  for (const auto pool : model.of_kind(schema::BlockType::slaves)) add_pool(lines, model, pool);
}

void add_start_order(artifact::Lines& lines, const backend::Input& input) {
  const auto& model = input.model;
  if (input.graph.start_order.empty()) return;
  artifact::Lines head(model[model.cluster].span);
  head.add("").add("## Start order").add("");
  head.add(
      "After a boot docker starts the containers by itself, in any order; they wait for each other. Then, "
      "and by");
  head.add(
      "hand on a new machine, the script of its group runs the scripts of its services one after the other:");
  lines.append(head, std::array{place_of_only_service(model)});
  for (const auto group : model.of_kind(schema::BlockType::machines)) {
    const auto services = services_of_group(input, group);
    if (services.empty()) continue;
    artifact::Lines table(model[group].span);
    table.add("").add(code("core/" + model[group].name + "-up.sh") + ":").add("");
    lines.append(table, std::array{model::place(model[services.front()], field::service::on)});
    std::size_t place = 0;
    for (const auto id : services)
      lines.add(fmt::format("{}. {}", ++place, script(model[id])), places_in_order(input, id));
  }
}

void add_data(artifact::Lines& lines, const Model& model) {
  std::optional<Span> first;
  for (const auto id : model.of_kind(schema::BlockType::service))
    for (const auto& [target, value] : model::map(model[id], field::service::mounts)) {
      const auto& mount = *value.get<model::Record>();
      const auto& volume = model[*mount.find(field::mount::volume)->get<DeclId>()];
      const auto* path = volume.find(field::volume::host_path);
      if (path == nullptr) continue;
      if (!first) {
        first = value.span;
        artifact::Lines head(model[model.cluster].span);
        head.add("").add("## Where data is").add("");
        add_table(head, {"service", "directory of the machine", "in the container", "volume"});
        lines.append(head, std::array{*first});
      }
      const auto& on = volume.host_readings.empty() ? Span{} : model::place(model[id], field::service::on);
      lines.add(row({model[id].name, directory(model, *path), code(target), volume.name}),
                {volume.span, value.span, path->span, on, model[id].span,
                 model::place(model[id], field::service::name)});
    }
  if (!first) return;
  const std::array places{model[model.cluster].span, *first};
  lines.add("", places);
  lines.add("No script of this tree removes data, nor the container of anybody else.", places);
}

}  // namespace herdc::runbook
