#include "compiler/backend/docker/encryption.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "compiler/backend/docker/scripts.h"
#include "compiler/linker/runtime.h"
#include "compiler/model/topology/encryption.h"
#include "compiler/model/topology/networks.h"
#include "compiler/support/base/text.h"

namespace herdc::docker {
namespace {

std::set<std::string> host_addresses(const model::Model& model, const std::vector<model::HostId>& hosts) {
  std::set<std::string> addresses;
  for (const auto id : hosts) addresses.insert(model.hosts[id].address);
  return addresses;
}

/// A line of the settings, with the same in words.
struct TunnelSetting {
  std::string code, text;
  Span span;
};

std::vector<TunnelSetting> tunnel_settings(const model::Model& model) {
  const auto tunnel = topology::encryption_of(model);
  std::vector<TunnelSetting> settings;
  const auto add_number = [&](std::string_view variable, std::string_view name, auto value) {
    if (!value) return;
    settings.push_back(
        {fmt::format("{}={}", variable, *value), fmt::format("{} {}", name, *value), value.span()});
  };
  add_number("tunnel_port", "UDP port", tunnel.port());
  add_number("tunnel_mtu", "MTU", tunnel.mtu());
  add_number("key_generation", "key generation", tunnel.key_generation());

  for (const auto& server : topology::cleartext_servers(model)) {
    const auto blocks = join(topology::cidr_blocks(host_addresses(model, server.hosts)), " ");
    const auto ports = fmt::format("{} {}:{} {}", server.protocol, server.first, server.last, blocks);
    settings.push_back({fmt::format("cleartext_servers+=({}) # {}", runtime::literal(ports), server.purpose),
                        fmt::format("except for {}: {}", server.purpose, ports), server.span});
  }
  for (const auto proxy : model::all<model::ProxyView>(model)) {
    const auto address = proxy.vip().address();
    if (!address) continue;
    std::vector<model::HostId> hosts;
    for (const auto host : proxy.on()) hosts.push_back(*host);
    const auto holders = fmt::format("{}", fmt::join(host_addresses(model, hosts), " "));
    settings.push_back({fmt::format("virtual_addresses+=({})", runtime::literal(*address + " " + holders)),
                        fmt::format("{} is reached at {}", *address, holders), address.span()});
  }
  return settings;
}

}  // namespace

artifact::Lines encryption_settings(const model::Model& model) {
  auto lines = entry_head(topology::encryption_of(model).span(),
                          "The tunnel between the hosts, and the servers that they reach outside it.");
  for (const auto& setting : tunnel_settings(model)) lines.add(setting.code, setting.span);
  return lines;
}

std::optional<backend::Property> encryption_property(const model::Model& model) {
  const auto tunnel = topology::encryption_of(model);
  if (!tunnel) return std::nullopt;
  backend::LineList lines;
  for (const auto& setting : tunnel_settings(model)) lines.add(setting.text, setting.span);
  return backend::property("encryption", std::move(lines), backend::Effect::update_in_place, tunnel.span());
}

}  // namespace herdc::docker
