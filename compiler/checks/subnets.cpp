#include "compiler/checks/subnets.h"

#include <fmt/format.h>

#include <set>
#include <unordered_map>

#include "compiler/checks/addresses.h"
#include "compiler/checks/queries.h"
#include "compiler/model/topology/networks.h"
#include "compiler/model/topology/servers.h"
#include "compiler/support/base/text.h"

namespace herdc::checks {
namespace {

using schema::BlockType;
using topology::address_number;
using topology::Network;

constexpr BlockType server_kinds[] = {BlockType::dns, BlockType::dhcp, BlockType::pxe};

/// Returns whether a host can have `address`. Networks of one or two addresses have no broadcast (RFC 3021).
bool is_usable(const Network& network, std::uint32_t address) {
  return network.prefix_length >= 31 ? network.contains(address)
                                     : network.first < address && address < network.last;
}

/// Returns the first host name in `text` that is in the DNS zone `zone`, or "" if there is none.
std::string name_in_zone(std::string_view text, const std::string& zone) {
  for (auto begin = text.begin(); begin != text.end();) {
    const auto end = std::find_if_not(begin, text.end(), is_host_character);
    if (const auto word = to_lower(std::string(begin, end)); word == zone || word.ends_with("." + zone)) {
      return word;
    }
    begin = std::find_if(end, text.end(), is_host_character);
  }
  return "";
}

class NetworkValidator {
 public:
  NetworkValidator(const Model& model, DiagnosticSink& sink)
      : model_(model), sink_(sink), networks_(topology::networks(model)) {}

  std::vector<DeclId> run() && {
    check_macs();
    for (std::size_t i = 0; i < networks_.size(); ++i) check_network(i);
    // An error in a network would be reported again for the addresses in it.
    if (invalid_.empty() && networks_.size() == model_.of_kind(BlockType::network).size()) check_addresses();
    for (const auto kind : server_kinds) check_servers(kind);
    if (const auto dns = topology::server_block<model::DnsView>(model_)) check_dns_cycles(dns);
    // Their backends rely on valid networks and unique addresses.
    if (!invalid_.empty()) {
      for (const auto kind : server_kinds) {
        for (const auto id : model_.of_kind(kind)) invalid_.insert(id);
      }
    }
    return {invalid_.begin(), invalid_.end()};
  }

 private:
  /// Returns where the address or MAC address of `host` is written.
  Span span_of(const model::Host& host, const std::string& field) const {
    if (const auto own = host.fields.find(field); own != host.fields.end() && !own->second.is_none()) {
      return own->second.span;
    }
    const auto& group = model_[host.machines];
    return model::field_span(group, *schema::find_field(group.kind, field));
  }

  void check_macs() {
    std::unordered_map<std::string_view, const model::Host*> owners;
    for (const auto& host : model_.hosts) {
      if (host.mac.empty() || !model_[host.machines].in_use || invalid_.contains(host.machines)) continue;
      const auto [owner, is_new] = owners.emplace(host.mac, &host);
      if (is_new) continue;
      auto& error =
          sink_.report(catalog::duplicate_mac, span_of(host, "mac"), owner->second->name, host.name, host.mac)
              .with_hint(
                  "give each host its own: `hosts = { \"NAME\" = { mac = \"…\" } }`, or use an inventory "
                  "file");
      if (const auto first = span_of(*owner->second, "mac"); first != span_of(host, "mac")) {
        error.with_note(first, "first used here");
      }
      invalid_.insert(host.machines);
    }
  }

  void check_network(std::size_t index) {
    const auto& network = networks_[index];
    const auto block = network.block;
    const auto mark = sink_.mark();
    if (index > 0 && networks_[index - 1].last >= network.first) {
      const auto other = networks_[index - 1].block;
      sink_.report(catalog::overlapping_networks, block.subnet().span(), other->path, block->path)
          .with_note(other.subnet().span(), "the other subnet is defined here")
          .with_hint("each address must belong to one network; change a `subnet`");
    }
    const auto first = block.dynamic().first(), last = block.dynamic().last();
    if (first && check_usable(network, "the start of the dynamic range", *first, first.span()) &&
        check_usable(network, "the end of the dynamic range", *last, last.span()) &&
        address_number(*last) < address_number(*first)) {
      sink_.report(catalog::out_of_range, last.span(), "last", "at least " + *first, *last)
          .with_hint("swap `first` and `last`");
    }
    if (const auto gateway = block.gateway(); gateway && sink_.mark() == mark) {
      check_static(&network, "the gateway", *gateway, gateway.span());
    }
    if (sink_.mark() != mark) invalid_.insert(model_.id_of(*block));
  }

  bool check_usable(const Network& network, const std::string& subject, const std::string& address,
                    Span span) {
    if (is_usable(network, address_number(address))) return true;
    const bool is_reserved = network.contains(address_number(address));
    sink_.report(catalog::address_outside_network, span, subject, address, *network.block.subnet())
        .with_note(network.block.subnet().span(), "the subnet is defined here")
        .with_hint(is_reserved ? "the first address of a subnet is its network address, and the last one its "
                                 "broadcast address"
                               : "choose an address in the subnet");
    return false;
  }

  /// Checks an address that DHCP must not lease to others. `network` is null if none contains the address.
  bool check_static(const Network* network, const std::string& subject, const std::string& address,
                    Span span) {
    if (network == nullptr) {
      sink_.report(catalog::address_outside_network, span, subject, address, "any `network`")
          .with_hint("change the address, or declare its subnet: `network NAME { subnet = \"…\" }`");
      return false;
    }
    if (!check_usable(*network, subject, address, span)) return false;
    const auto range = network->block.dynamic();
    const auto number = address_number(address);
    if (!range || number < address_number(*range.first()) || number > address_number(*range.last())) {
      return true;
    }
    sink_.report(catalog::address_in_dynamic_range, span, subject, address, network->block->path)
        .with_note(range.span(), "the range is defined here")
        .with_hint("DHCP could lease the address to another client; move the address or the range");
    return false;
  }

  void check_addresses() {
    if (networks_.empty()) return;
    for (const auto& host : model_.hosts) {
      if (!host.address.empty() && model_[host.machines].in_use && !invalid_.contains(host.machines) &&
          !check_static(topology::network_of(networks_, host.address),
                        fmt::format("the address of `{}`", host.name), host.address,
                        span_of(host, "address"))) {
        invalid_.insert(host.machines);
      }
    }
    for (const auto proxy : all<ProxyView>(model_)) {
      if (const auto address = proxy.vip().address();
          address &&
          !check_static(topology::network_of(networks_, *address),
                        fmt::format("the virtual IP of `{}`", proxy->path), *address, address.span())) {
        invalid_.insert(model_.id_of(*proxy));
      }
    }
  }

  void require(DeclId id, Span span, const std::string& what, const std::string& hint) {
    sink_
        .report(catalog::server_requirement, span, std::string(schema::info(model_[id].kind).name),
                model_[id].path, what)
        .with_hint(hint);
    invalid_.insert(id);
  }

  void check_servers(BlockType kind) {
    const auto blocks = model_.of_kind(kind);
    if (blocks.size() > 1) {
      sink_.report(catalog::second_server_block, model_[blocks[1]].span, std::string(schema::info(kind).name))
          .with_note(model_[blocks[0]].span, "the other block is declared here")
          .with_hint("list all hosts in the `on` of one block");
      invalid_.insert(blocks[0]);
    }
    if (blocks.size() != 1 || !model_[blocks[0]].valid) return;
    const auto id = blocks[0];
    const auto& block = model_[id];
    if (model_.of_kind(BlockType::network).empty() && !reported_missing_network_) {
      reported_missing_network_ = true;
      require(id, block.span, "a `network`",
              "declare the hosts' subnet: `network lan { subnet = \"10.0.0.0/16\" }`");
    }
    const auto source = model::AnyView(block.find(*schema::find_field(kind, "source"))).as<DeclId>();
    if (source && model_[*source].valid) {
      const auto port = ServiceView(model_[*source]).ports()["http"];
      if (!port || port.publish() == false) {
        require(id, source.span(), "a `source` that publishes a port named `http`",
                "use a service from `std.nginx.git`");
      }
    }
    if (kind != BlockType::dhcp) return;
    const auto lacks_address = [&](const model::Host& host) {
      return !host.mac.empty() && host.address.empty() && model_[host.machines].in_use &&
             model_[host.machines].valid;
    };
    if (const auto host = std::ranges::find_if(model_.hosts, lacks_address); host != model_.hosts.end()) {
      require(id, span_of(*host, "mac"), fmt::format("an `address` for `{}`, which has a `mac`", host->name),
              "set `address`, which DHCP then reserves for the host");
    }
  }

  void report_cycle(model::DnsView dns, Span span, const std::string& reason, const std::string& hint) {
    sink_.report(catalog::dns_startup_cycle, span, dns->path, reason)
        .with_note(dns->span, "these servers answer for the cluster's domain")
        .with_hint(hint);
  }

  /// The servers must be able to start, and to receive a fix for a wrong zone, while no name resolves.
  void check_dns_cycles(model::DnsView dns) {
    for (const auto& network : networks_) {
      for (const auto upstream : network.block.upstream_dns()) {
        for (const auto host : dns.on()) {
          if (model_.hosts[*host].address == *upstream) {
            return report_cycle(
                dns, upstream.span(),
                fmt::format("it forwards queries to its own host `{}`", model_.hosts[*host].name),
                "list only resolvers outside the cluster in `upstream_dns`");
          }
        }
      }
    }
    if (!model_.cluster.valid()) return;
    const model::ClusterView cluster(model_[model_.cluster]);
    if (!cluster.domain()) return;
    const auto zone = to_lower(*cluster.domain());
    if (const auto name = name_in_zone(cluster.registry().value_or(""), zone); !name.empty()) {
      report_cycle(dns, cluster.registry().span(), fmt::format("its image is pulled from `{}`", name),
                   "use the registry's IP address, or a name outside the cluster's domain");
    }
    const auto source = model::as<ServiceView>(model_, dns.source());
    if (!source || !source->valid || source->is_set(schema::field::service::dns)) return;
    for (const auto host : source.on()) {
      for (const auto& string : process_strings(source, *host)) {
        const auto name = name_in_zone(string.text, zone);
        if (name.empty() || !is_fetched_at_startup(string) || source.extra_hosts().contains(name)) continue;
        return report_cycle(
            dns, string.span,
            fmt::format("its zones come from `{}`, which fetches them from `{}`", source->path, name),
            fmt::format("use an IP address, or add `extra_hosts {{ \"{}\" = \"ADDRESS\" }}` to `{}`", name,
                        source->path));
      }
    }
  }

  const Model& model_;
  DiagnosticSink& sink_;
  const std::vector<Network> networks_;
  std::set<DeclId> invalid_;
  bool reported_missing_network_ = false;
};

}  // namespace

std::vector<DeclId> validate_networks(const Model& model, DiagnosticSink& sink) {
  return NetworkValidator(model, sink).run();
}

}  // namespace herdc::checks
