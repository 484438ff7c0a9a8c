// Rules about the WireGuard tunnel between the hosts.

#include "compiler/model/topology/encryption.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

/// The least MTU of IPv4 (RFC 791), and the most that fits into a jumbo frame of 9,000 bytes.
constexpr std::int64_t min_tunnel_mtu = 576, max_tunnel_mtu = 8920;

void check_tunnel_numbers(model::EncryptionView tunnel, DiagnosticSink& sink) {
  if (const auto mtu = tunnel.mtu(); mtu && (*mtu < min_tunnel_mtu || *mtu > max_tunnel_mtu)) {
    sink.report(catalog::encryption_requirement, mtu.span(),
                fmt::format("an `mtu` from {} to {}", min_tunnel_mtu, max_tunnel_mtu))
        .with_hint("subtract 80 from the MTU of the path between the hosts");
  }
  if (const auto generation = tunnel.key_generation(); generation && *generation < 1) {
    sink.report(catalog::encryption_requirement, generation.span(), "a `key_generation` of at least 1")
        .with_hint("remove the field, or raise it to get new keys");
  }
}

void check_tunnel_port(const model::Model& model, model::EncryptionView tunnel, DiagnosticSink& sink) {
  if (!tunnel.port()) return;
  for (const auto service : model::all<model::ServiceView>(model)) {
    for (const auto host : service.on()) {
      const auto port = topology::port_at(model, service, *host, "udp", *tunnel.port());
      if (!port) continue;
      sink.report(catalog::encryption_requirement, port.span(),
                  fmt::format("UDP port {}, which `{}` publishes", *tunnel.port(), service->path))
          .with_hint("choose another port for the tunnel with `encryption { port = … }`");
      break;
    }
  }
}

}  // namespace

void check_encryption(const model::Model& model, DiagnosticSink& sink) {
  const auto tunnel = topology::encryption_of(model);
  if (!tunnel) return;
  check_tunnel_numbers(tunnel, sink);
  check_tunnel_port(model, tunnel, sink);
  for (const auto pool : model::all<model::SlavesView>(model)) {
    if (!pool->valid || pool.address()) continue;
    sink.report(catalog::encryption_requirement, pool->span,
                fmt::format("the addresses of the hosts of `{}`", pool->path))
        .with_hint("set `address` in this block");
  }
}

/// See `print_translation` in runtime/encryption/rules.sh. The compiler cannot see the names inside images,
/// so each host without the proxy counts.
void check_encrypted_virtual_addresses(const model::Model& model, DiagnosticSink& sink) {
  if (!topology::encryption_of(model)) return;
  for (const auto proxy : model::all<model::ProxyView>(model)) {
    const auto address = proxy.vip().address();
    if (!proxy->valid || !address) continue;
    std::set<model::HostId> holders;
    for (const auto host : proxy.on()) holders.insert(*host);
    const auto hosts = topology::active_hosts(model);
    const auto other = std::ranges::find_if(hosts, [&](auto host) { return !holders.contains(host); });
    if (other == hosts.end()) continue;
    sink.report(catalog::fixed_virtual_address, address.span(), model.hosts[*other].name, *address)
        .about(proxy->span)
        .with_hint("they are encrypted and spread over the hosts of the proxy, including one that is down")
        .with_hint(
            "run the proxy on all hosts, or suppress this warning if only external clients use the address");
  }
}

}  // namespace herdc::checks
