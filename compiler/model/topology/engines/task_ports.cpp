#include "compiler/model/topology/engines/task_ports.h"

#include <algorithm>
#include <map>
#include <utility>

#include "compiler/model/schedulers.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/workloads.h"

namespace herdc::topology {
namespace {

using PortRange = std::pair<std::uint64_t, std::uint64_t>;
using PortRanges = std::vector<PortRange>;

constexpr std::uint64_t highest_port_number = 65535;

/// Returns the ports that are in `included` and not in `excluded`, as sorted and disjoint ranges.
PortRanges ports_without(PortRanges included, const PortRanges& excluded) {
  std::ranges::sort(included);
  PortRanges result;
  for (const auto& [first, last] : included) {
    if (result.empty() || first > result.back().second + 1) result.emplace_back(first, last);
    result.back().second = std::max(result.back().second, last);
  }
  for (const auto& [gap_first, gap_last] : excluded) {
    for (const auto& [first, last] : std::exchange(result, {})) {
      if (first < gap_first) result.emplace_back(first, std::min(last, gap_first - 1));
      if (last > gap_last) result.emplace_back(std::max(first, gap_last + 1), last);
    }
  }
  return result;
}

/// Source of the defaults: Nomad 1.11, `nomad/structs/network.go`.
PortRange nomad_dynamic_ports(model::SlavesView pool) {
  const auto client = pool.nomad()["client"].as_map();
  return {client["min_dynamic_port"].as<std::int64_t>().value_or(20000),
          client["max_dynamic_port"].as<std::int64_t>().value_or(32000)};
}

/// If the `resources` of an agent are in a file, herdc assumes that they keep the default of Mesos.
std::map<model::HostId, PortRanges> mesos_ports(const model::Model& model) {
  std::map<model::HostId, PortRanges> ports;
  for (const auto& agent : agents_of(model)) {
    ports[agent.host] = agent.ports ? agent.ports->list : PortRanges{{31000, 32000}};
  }
  return ports;
}

/// Returns the ports that the apps of the pool's scheduler request by number.
PortRanges fixed_task_ports(const model::Model& model, model::SlavesView pool, bool is_mesos) {
  PortRanges ports;
  for (const auto app : model::all<model::AppView>(model)) {
    const bool can_run_here = is_mesos ? model::runs_on(model, *app, "marathon")
                                       : std::ranges::count(model::schedulers_of(*app), *pool.masters()) > 0;
    for (const auto& [name, port] : app.ports()) {
      const auto number = port.host_port() || app.network() != "host" ? port.host_port() : port.listen();
      if (can_run_here && number) ports.emplace_back(*number, *number);
    }
  }
  return ports;
}

/// Adds the `ReservedPorts` in `raw`. A group, its tasks and further groups can each have `Networks`.
void add_reserved_ports(model::AnyView raw, PortRanges& ports) {
  for (const auto port : raw.as_map()["ReservedPorts"].as_list()) {
    const auto number = port.as_map()["Value"].as<std::int64_t>().value_or(0);
    if (number > 0) ports.emplace_back(number, number);
  }
  for (const auto& [key, member] : raw.as_map()) add_reserved_ports(member, ports);
  for (const auto item : raw.as_list()) add_reserved_ports(item, ports);
}

/// Returns the ports that the `nomad` blocks of the pool's apps and jobs reserve. Mesos needs no counterpart,
/// because it gives a task only ports that the agent offers.
PortRanges raw_nomad_ports(const model::Model& model, model::SlavesView pool) {
  PortRanges ports;
  const auto add = [&](auto workload) {
    if (std::ranges::count(model::schedulers_of(*workload), *pool.masters()) == 0) return;
    const auto raw = workload.nomad();
    for (const auto part : {raw.job(), raw.group(), raw.task()}) {
      add_reserved_ports(model::AnyView(part.raw()), ports);
    }
  };
  std::ranges::for_each(model::all<model::AppView>(model), add);
  std::ranges::for_each(model::all<model::JobView>(model), add);
  return ports;
}

std::map<model::HostId, PortRanges> ports_of_services(const model::Model& model, model::DeclId pool) {
  std::map<model::HostId, PortRanges> ports;
  for (const auto service : model::all<model::ServiceView>(model)) {
    for (const auto host : service.on()) {
      if (model.hosts[*host].machines != pool) continue;
      for (const auto& [name, port] : service.ports()) {
        const auto taken = model::taken_port(model, *service, *port.raw(), *host);
        if (taken) ports[*host].emplace_back(taken->number, taken->last);
      }
    }
  }
  return ports;
}

}  // namespace

std::vector<Ranges> task_ports(const model::Model& model, model::SlavesView pool) {
  const auto id = model.id_of(*pool);
  const bool is_mesos = model::runs_on(model, *pool, "marathon");
  auto fixed = fixed_task_ports(model, pool, is_mesos);
  if (!is_mesos) std::ranges::copy(raw_nomad_ports(model, pool), std::back_inserter(fixed));
  auto offered = mesos_ports(model);
  auto taken = ports_of_services(model, id);
  std::vector<Ranges> result;
  for (const auto host : model.hosts_of(id)) {
    auto ports = is_mesos ? offered[host] : PortRanges{nomad_dynamic_ports(pool)};
    ports.insert(ports.end(), fixed.begin(), fixed.end());

    auto& excluded = taken[host];
    const auto ssh = pool.ssh().port().at(host).value_or(22);
    excluded.emplace_back(ssh, ssh);
    if (const auto agent = agent_port(model, *pool, host)) {
      excluded.emplace_back(agent->number, agent->number);
    }
    excluded.emplace_back(highest_port_number + 1, UINT64_MAX);
    result.push_back({ports_without(std::move(ports), excluded), ""});
  }
  return result;
}

}  // namespace herdc::topology
