// Translates `allow_from` to iptables rules. runtime/host/firewall.sh loads them.

#include <fmt/format.h>

#include "compiler/backend/docker/container_builder.h"
#include "compiler/model/topology/engines/task_ports.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::docker {
namespace {

/// Returns what "cluster" admits besides the hosts: the nodes of Kubernetes, and the host's containers on the
/// cluster's further networks.
std::vector<Word> further_cluster_clients(const model::Model& model) {
  std::vector<Word> clients;
  for (const auto node : topology::kubernetes_nodes(model)) {
    clients.push_back({ShellWord::literal(*node + "/32"), node.span()});
  }
  for (const auto& [name, network] : model::ClusterView(model[model.cluster]).networks()) {
    if (network.internal().is_true() || network.external().is_true()) continue;
    clients.push_back({ShellWord::literal("network:" + name), network.key_span()});
  }
  return clients;
}

}  // namespace

std::vector<Word> cluster_clients(const model::Model& model) {
  std::vector<Word> clients;
  for (const auto kind : {schema::BlockType::machines, schema::BlockType::slaves}) {
    for (const auto group : model.of_kind(kind)) {
      for (const auto id : model::host_list(model[group])) {
        if (const auto& host = model.hosts[*id]; !host.address.empty()) {
          clients.push_back({ShellWord::literal(host.address + "/32"), host.span});
        }
      }
    }
  }
  return clients;
}

void add_restriction(ContainerBuilder& builder, model::PortView port, const ShellWord& address) {
  if (!topology::is_restricted(port.allow_from())) return;
  const auto listen = *port.listen();
  Restriction restriction{.port = port->key,
                          .address = {address, port.span()},
                          .target = fmt::format("{} {} {}", *port.protocol(),
                                                port_numbers(port, port.host_port().value_or(listen), ":"),
                                                port_numbers(port, listen, ":")),
                          .clients = {}};
  for (const auto network : port.allow_from()) {
    restriction.clients.push_back({ShellWord::literal(*network), network.span()});
  }
  // Whoever reaches a service without authentication controls it, so it admits only the hosts.
  if (topology::names_cluster(port.allow_from()) &&
      !model::unauthenticated(builder.model(), *builder.service())) {
    std::ranges::move(further_cluster_clients(builder.model()), std::back_inserter(restriction.clients));
  }
  builder.container.restrictions.push_back(std::move(restriction));
}

std::optional<AgentRestriction> agent_restriction(const model::Model& model, model::DeclId group) {
  const auto pool = model::as<model::SlavesView>(model[group]);
  if (!pool) return std::nullopt;
  const auto allow_from = pool.allow_from();
  if (allow_from && !topology::is_restricted(allow_from)) return std::nullopt;
  AgentRestriction restriction{.clients = allow_from.to_vector(), .span = allow_from.span()};
  if (!allow_from) restriction.clients = {std::string(topology::cluster_clients)};
  for (const auto host : model.hosts_of(group)) {
    const auto port = topology::agent_port(model, *pool, host);
    if (!port) return std::nullopt;
    restriction.ports.emplace_back(port->number, port->span);
    restriction.unit_prefix = port->unit_prefix;
  }
  return restriction;
}

std::optional<TaskRestriction> task_restriction(const model::Model& model, model::DeclId group) {
  const auto pool = model::as<model::SlavesView>(model[group]);
  const auto others = pool.tasks_allow_from();
  if (!topology::is_restricted(others)) return std::nullopt;
  TaskRestriction restriction{.clients = others.to_vector(), .span = others.span()};
  if (!topology::names_cluster(others)) restriction.clients.emplace_back(topology::cluster_clients);
  for (const auto& client : further_cluster_clients(model)) restriction.clients.push_back(client.text.text());
  for (const auto& ranges : topology::task_ports(model, pool)) {
    std::vector<std::string> words;
    for (const auto& [first, last] : ranges.list) {
      words.push_back(first == last ? std::to_string(first) : fmt::format("{}:{}", first, last));
    }
    restriction.ports.push_back(join(words, " "));
  }
  return restriction;
}

}  // namespace herdc::docker
