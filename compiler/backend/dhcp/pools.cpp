#include "compiler/backend/dhcp/pools.h"

#include <algorithm>

#include "compiler/backend/dhcp/backend.h"
#include "compiler/model/topology/servers.h"

namespace herdc::dhcp {
namespace {

using topology::address_number;
using topology::address_text;

/// A range of addresses and the owner that may assign them.
struct Allocation {
  std::uint32_t first, last;
  const model::Host* host;  ///< The server of a pool, or the host that has the address.
  bool is_pool;
  Span span;

  std::string describe() const {
    return fmt::format("{} `{}`", is_pool ? "the pool of" : "host", host->name);
  }
};

/// Returns the pools of all servers, followed by the addresses of all hosts.
std::vector<Allocation> allocations(const model::Model& model) {
  std::vector<Allocation> result;
  if (const auto block = topology::server_block<model::DhcpView>(model)) {
    for (const auto& network : topology::networks(model)) {
      for (const auto& pool : pools(model, block, network)) {
        result.push_back(
            {pool.first, pool.last, &model.hosts[pool.server], true, network.block.dynamic().span()});
      }
    }
  }
  for (const auto& host : model.hosts) {
    if (!host.address.empty() && host.address.find(':') == std::string::npos) {
      result.push_back({address_number(host.address), address_number(host.address), &host, false, host.span});
    }
  }
  return result;
}

std::int64_t install_generation(const model::Model& model, model::HostId host) {
  return model::as<model::MachinesView>(model[model.hosts[host].machines])
      .install_generation()
      .at(host)
      .value_or(1);
}

}  // namespace

std::vector<Pool> pools(const model::Model& model, model::DhcpView block, const topology::Network& network) {
  const auto range = network.block.dynamic();
  if (!range) return {};
  auto servers = block.on().to_vector();
  std::ranges::sort(servers, {}, [&](model::HostId id) { return address_number(model.hosts[id].address); });
  const std::uint64_t first = address_number(*range.first());
  const std::uint64_t size = address_number(*range.last()) - first + 1;
  std::vector<Pool> result;
  for (std::size_t i = 0; i < servers.size(); ++i) {
    const auto begin = first + size * i / servers.size(), end = first + size * (i + 1) / servers.size();
    if (begin < end) {
      result.push_back({servers[i], static_cast<std::uint32_t>(begin), static_cast<std::uint32_t>(end - 1)});
    }
  }
  return result;
}

void check_moved_addresses(const backend::PlanContext& context) {
  if (!topology::server_block<model::DhcpView>(context.before.model)) return;
  const auto before = allocations(context.before.model), after = allocations(context.after.model);
  const auto old_pools = std::ranges::partition_point(before, &Allocation::is_pool);
  for (Span reported; const auto& now : after) {
    // An address that moves between two hosts is a deliberate change, and not a matter of leases.
    const auto end = now.is_pool ? before.end() : old_pools;
    const auto old = std::find_if(before.begin(), end, [&](const Allocation& other) {
      const bool is_same_server = other.is_pool && now.is_pool && other.host->address == now.host->address;
      return other.first <= now.last && now.first <= other.last && !is_same_server;
    });
    if (old == end || std::exchange(reported, now.span) == now.span) continue;
    const auto first = std::max(old->first, now.first), last = std::min(old->last, now.last);
    const auto addresses = address_text(first) + (first == last ? "" : " to " + address_text(last));
    context.sink.report(catalog::leased_addresses_move, now.span, addresses, old->describe(), now.describe())
        .with_hint(
            "in this change, use addresses that were unused before; the old ones are free after "
            "`lease_time`");
  }
}

void check_lost_leases(const backend::PlanContext& context) {
  const auto &before = context.before.model, &after = context.after.model;
  const auto block = topology::server_block<model::DhcpView>(after);
  const auto has_range = [](const topology::Network& network) { return network.block.dynamic().exists(); };
  if (!block || std::ranges::none_of(topology::networks(before), has_range) ||
      std::ranges::none_of(topology::networks(after), has_range)) {
    return;
  }
  for (const auto& host : checks::kept_hosts(before, after, block->name)) {
    const auto &old = before.hosts[host.before], &now = after.hosts[host.after];
    const bool is_replaced = !old.mac.empty() && !now.mac.empty() && old.mac != now.mac;
    if (is_replaced || install_generation(before, host.before) < install_generation(after, host.after)) {
      context.sink.report(catalog::leases_lost, now.span, now.name)
          .with_hint(fmt::format(
              "stop `{0}` on that host at least `lease_time` before the new system starts it, or restore "
              "/var/lib/herd/data/{0}",
              block->name));
    }
  }
}

}  // namespace herdc::dhcp
