#include "compiler/model/topology/encryption.h"

#include <map>
#include <set>

#include "compiler/model/ssh.h"
#include "compiler/model/topology/servers.h"
#include "compiler/model/workloads.h"

namespace herdc::topology {
namespace {

constexpr std::int64_t default_ssh_port = 22;
constexpr std::int64_t dhcp_client_port = 68;
/// The ports from which stdlib/tftp/hook.sh lets the server send its files.
constexpr std::int64_t first_tftp_data_port = 65000, last_tftp_data_port = 65499;

/// Port 22 counts even if another one is declared, which may be that of a router. It does not count on a host
/// where a service has it.
void add_ssh_servers(const model::Model& model, std::vector<CleartextServer>& servers) {
  std::set<model::HostId> taken;
  for (const auto service : model::all<model::ServiceView>(model)) {
    for (const auto host : service.on()) {
      if (port_at(model, service, *host, "tcp", default_ssh_port)) taken.insert(*host);
    }
  }
  std::map<std::int64_t, CleartextServer> by_port;
  for (const auto host : active_hosts(model)) {
    const auto& group = model[model.hosts[host].machines];
    const auto span = model::field_span(group, *schema::find_field(group.kind, "ssh"));
    for (const auto port :
         std::set{default_ssh_port, model::ssh_target(model, host).port.value_or(default_ssh_port)}) {
      if (port == default_ssh_port && taken.contains(host)) continue;
      auto& server =
          by_port.try_emplace(port, CleartextServer{"SSH", "tcp", port, port, {}, span}).first->second;
      server.hosts.push_back(host);
    }
  }
  for (auto& [port, server] : by_port) servers.push_back(std::move(server));
}

void add_port(const model::Model& model, model::ServiceView service, model::PortView port,
              std::vector<CleartextServer>& servers) {
  const auto hosts = model.hosts_of(model.id_of(service));
  if (!port || hosts.empty()) return;
  if (const auto taken = model::taken_port(model, service, *port.raw(), hosts.front())) {
    servers.push_back({service->name, taken->protocol, taken->number, taken->last, hosts, port.span()});
  }
}

}  // namespace

model::EncryptionView encryption_of(const model::Model& model) {
  if (!model.cluster.valid()) return {};
  const auto settings = model::ClusterView(model[model.cluster]).encryption();
  return settings.enabled().is_true() ? settings : model::EncryptionView();
}

std::vector<CleartextServer> cleartext_servers(const model::Model& model) {
  std::vector<CleartextServer> servers;
  add_ssh_servers(model, servers);
  // Only these two make a new host use the cluster's DNS servers.
  if (!server_block<model::DhcpView>(model) && !server_block<model::PxeView>(model)) return servers;
  for (const auto service : model::all<model::ServiceView>(model)) {
    const auto id = model.id_of(service);
    if (!is_server(model, id) || is_publisher(model, id)) continue;
    for (const auto& [name, port] : service.ports()) add_port(model, service, port, servers);

    const auto& block = model[model.runners.at(id)];
    if (block.kind == schema::BlockType::dhcp) {
      servers.push_back(
          {block.name, "udp", dhcp_client_port, dhcp_client_port, active_hosts(model), block.span});
    } else if (const auto pxe = model::as<model::PxeView>(block)) {
      servers.push_back(
          {block.name, "udp", first_tftp_data_port, last_tftp_data_port, model.hosts_of(id), block.span});
      if (const auto source = pxe.source()) {
        const model::ServiceView mirror(model[*source]);
        add_port(model, mirror, mirror.ports()["http"], servers);
      }
    }
  }
  return servers;
}

std::vector<model::HostId> active_hosts(const model::Model& model) {
  std::vector<model::HostId> hosts;
  for (const auto kind : {schema::BlockType::machines, schema::BlockType::slaves}) {
    for (const auto group : model.of_kind(kind)) {
      std::ranges::copy(model.hosts_of(group), std::back_inserter(hosts));
    }
  }
  return hosts;
}

model::PortView port_at(const model::Model& model, model::ServiceView service, model::HostId host,
                        std::string_view protocol, std::int64_t number) {
  for (const auto& [name, port] : service.ports()) {
    const auto taken = model::taken_port(model, service, *port.raw(), host);
    if (taken && taken->protocol == protocol && taken->number <= number && number <= taken->last) return port;
  }
  return {};
}

}  // namespace herdc::topology
