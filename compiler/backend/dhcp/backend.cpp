// Generates dhcp/kea-dhcp4.json, which all servers share, and dhcp/servers.json, which has the parts that
// differ. stdlib/kea/hook.sh combines them.

#include "compiler/backend/dhcp/backend.h"

#include <algorithm>

#include "compiler/backend/dhcp/pools.h"
#include "compiler/backend/dhcp/raw_keys.h"
#include "compiler/formats/artifact/document.h"
#include "compiler/model/topology/servers.h"
#include "compiler/model/units.h"

namespace herdc::dhcp {
namespace {

using artifact::Document;
using model::DhcpView;
using model::HostId;
using model::Model;
using topology::address_text;

constexpr const char* shared_path = "dhcp/kea-dhcp4.json";
constexpr const char* servers_path = "dhcp/servers.json";

/// A kind of firmware, with its values of DHCP option 93 (RFC 4578) and its iPXE build in std.tftp.
/// Debian's ipxe.efi can hang when it exits to the next boot option, which snponly.efi does not.
struct Firmware {
  std::string_view name, test, file;
};
constexpr auto firmwares = std::to_array<Firmware>({
    {"bios", "option[93].hex == 0x0000", "undionly.kpxe"},
    {"uefi", "(option[93].hex == 0x0007 or option[93].hex == 0x0009)", "snponly.efi"},
});

/// Returns an object that is printed on one line.
Document one_line(Document::Object members, Span span) {
  Document object{std::move(members), span};
  object.on_one_line = true;
  return object;
}

/// Appends an item to an array. The first item decides that the brackets get lines of their own.
void append(Document& array, Document item) {
  if (array.as_array()->empty()) array.span = item.span;
  array.add(std::move(item));
}

/// Adds an option whose data is a list, unless that list is empty.
void add_option(Document& options, const std::string& name, const std::vector<std::string>& data,
                const std::vector<Span>& origins) {
  if (data.empty()) return;
  const auto span = origins.front();
  auto option = one_line(
      {{"name", Document::string(name, span)}, {"data", Document::joined(join(data, ", "), origins)}}, span);
  option.is_default = true;  // distinguishes it from the options of a `kea` map
  append(options, std::move(option));
}

void add_option(Document& options, const std::string& name, model::ListView<model::Typed<std::string>> data) {
  add_option(options, name, data.to_vector(), {data.span()});
}

/// A builder for the two files of a `dhcp` block.
class KeaBuilder {
 public:
  KeaBuilder(const Model& model, DhcpView block, DiagnosticSink& sink)
      : model_(model), block_(block), sink_(sink) {}

  Document shared() const {
    auto dhcp4 = settings();
    auto& subnets = dhcp4.put("subnet4", Document::array(block_->span));
    for (const auto& network : networks_) subnets.add(subnet(network));
    add_raw_keys(block_, dhcp4, sink_);
    auto document = Document::object(block_->span);
    document.put("Dhcp4", std::move(dhcp4));
    return document;
  }

  Document servers() const {
    const auto on = block_.on();
    auto document = Document::object(on.span());
    for (std::size_t i = 0; i < on.size(); ++i) {
      const auto& host = model_.hosts[*on[i]];
      auto& server = document.object_at(host.name, host.span);
      if (pxe_) server.put("client-classes", boot_classes(boot_server(i)));
    }
    for (const auto& network : networks_) {
      for (const auto& pool : pools(model_, block_, network)) {
        const auto range = network.block.dynamic();
        auto entry =
            Document::joined(fmt::format("{} - {}", address_text(pool.first), address_text(pool.last)),
                             {range.span(), network.block.subnet().span()});
        auto& server = document.object_at(model_.hosts[pool.server].name, on.span());
        server.object_at("pools", range.span()).put(cidr(network), std::move(entry));
      }
    }
    return document;
  }

 private:
  static std::string cidr(const topology::Network& network) {
    return fmt::format("{}/{}", address_text(network.first), network.prefix_length);
  }

  Document lease_seconds() const {
    constexpr std::int64_t infinite = 0xffffffff;  // RFC 2131, section 3.3
    const auto time = block_.lease_time();
    const auto seconds = time->milliseconds / 1000;
    if (time->milliseconds % 1000 != 0 || seconds < 10 || seconds >= infinite) {
      sink_
          .report(catalog::out_of_range, time.span(), "lease_time", "whole seconds from 10s to 136 years",
                  model::to_text(*time))
          .with_hint("use a value such as `1h`");
    }
    return Document::integer(seconds, time.span());
  }

  Document settings() const {
    const auto span = block_->span;
    const auto text = [&](std::string value) { return Document::string(std::move(value), span); };
    const auto list = [&](Document::Array items) { return Document{std::move(items), span}; };
    const auto logger = [&](std::string name, std::string severity) {
      return one_line({{"name", text(std::move(name))},
                       {"severity", text(std::move(severity))},
                       {"output_options", list({one_line({{"output", text("stdout")}}, span)})}},
                      span);
    };
    auto dhcp4 = Document::object(span);
    const auto lifetime = dhcp4.put("valid-lifetime", lease_seconds());
    dhcp4.put("calculate-tee-times", Document::boolean(true, span));
    // Kea's default of one day would lock a host out if its predecessor was still running when it booted.
    dhcp4.put("decline-probation-period", lifetime);
    // A server must ignore the leases of the other servers instead of rejecting them.
    dhcp4.put("authoritative", Document::boolean(false, span));
    // The firmware, iPXE, the installer and the installed system send different client identifiers.
    dhcp4.put("match-client-id", Document::boolean(false, span));
    dhcp4.put("host-reservation-identifiers", list({text("hw-address")})).on_one_line = true;
    // Keeps the leases of a subnet whose ID changed because it was enlarged.
    dhcp4.put("sanity-checks", one_line({{"lease-checks", text("fix")}}, span));
    // An interface may have no carrier yet when the host boots.
    dhcp4.object_at("interfaces-config", span)
        .put("service-sockets-max-retries", Document::integer(1'000'000, span));
    // Every health check is a command.
    dhcp4.put("loggers", list({logger("kea-dhcp4", "INFO"), logger("kea-dhcp4.commands", "WARN")}))
        .is_default = true;
    return dhcp4;
  }

  Document subnet(const topology::Network& network) const {
    const auto span = network.block.subnet().span();
    auto entry = Document::object(network.block->span);
    // Leases refer to the ID, so it must not depend on the other networks.
    entry.put("id", Document::integer(network.first, span));
    entry.put("subnet", Document::string(cidr(network), span));
    entry.put("option-data", options(network.block));
    auto& reservations = entry.put("reservations", Document::array(span));
    for (const auto& [address, host] : reserved_) {
      if (network.contains(address)) append(reservations, reservation(host));
    }
    add_raw_keys(network.block, entry, sink_);
    return entry;
  }

  Document options(model::NetworkView network) const {
    auto result = Document::array(network->span);
    if (const auto gateway = network.gateway()) add_option(result, "routers", {*gateway}, {gateway.span()});
    if (const auto dns = topology::server_block<model::DnsView>(model_)) {
      std::vector<std::string> addresses;
      std::vector origins{dns.on().span()};
      for (const auto id : dns.on()) {
        addresses.push_back(model_.hosts[*id].address);
        origins.push_back(model_.hosts[*id].span);
      }
      add_option(result, "domain-name-servers", addresses, origins);
    } else {
      add_option(result, "domain-name-servers", network.upstream_dns());
    }
    if (model_.cluster.valid()) {
      if (const auto name = model::ClusterView(model_[model_.cluster]).domain()) {
        add_option(result, "domain-name", {*name}, {name.span()});
      }
    }
    add_option(result, "ntp-servers", network.ntp());
    return result;
  }

  Document reservation(HostId id) const {
    const auto& host = model_.hosts[id];
    auto entry = one_line({}, host.span);
    entry.put("hostname", Document::string(host.name, host.span));
    entry.put("hw-address", Document::string(host.mac, host.span));
    entry.put("ip-address", Document::string(host.address, host.span));
    const auto add_classes = [&](auto group) {
      if (!group || !pxe_ || !group.os()) return;
      const auto declared = group.firmware().at(id);
      auto& classes = entry.put("client-classes", Document::array(group.os().span()));
      for (const auto& firmware : firmwares) {
        if (!declared || declared == firmware.name) {
          classes.add(Document::string(fmt::format("herd-{}", firmware.name), declared.span()));
        }
      }
    };
    add_classes(model::as<model::MachinesView>(model_[host.machines]));
    add_classes(model::as<model::SlavesView>(model_[host.machines]));
    return entry;
  }

  /// Returns the `pxe` host that the server at `index` of `on` sends clients to. A server that answers is
  /// alive, so it prefers its own host.
  HostId boot_server(std::size_t index) const {
    const auto hosts = pxe_.on().to_vector();
    const auto own = *block_.on()[index];
    return std::ranges::find(hosts, own) != hosts.end() ? own : hosts[index % hosts.size()];
  }

  /// Returns the classes that select a boot file. Only reservations assign `herd-bios` and `herd-uefi`, so an
  /// unknown client gets none.
  Document boot_classes(HostId server) const {
    const auto& host = model_.hosts[server];
    const auto span = pxe_.on().span();
    auto classes = Document::array(span);
    const auto add = [&](std::string name, std::string test, std::string file, Span origin) {
      classes.add(one_line({{"name", Document::string(std::move(name), span)},
                            {"test", Document::string(std::move(test), span)},
                            {"next-server", Document::string(host.address, host.span)},
                            {"boot-file-name", Document::string(std::move(file), origin)}},
                           span));
    };
    constexpr std::string_view is_ipxe = "substring(option[77].hex, 0, 4) == 'iPXE'";
    for (const auto& [name, test, file] : firmwares) {
      const auto declared = fmt::format("herd-{}", name);
      const auto boots = fmt::format("member('{}') and {}", declared, test);
      classes.add(one_line({{"name", Document::string(declared, span)}}, span));
      add(declared + "-firmware", fmt::format("{} and not ({})", boots, is_ipxe), std::string(file), span);
      add(declared + "-ipxe", fmt::format("{} and {}", boots, is_ipxe),
          fmt::format("http://{}:{}/boot.ipxe", host.address, *pxe_.port()), pxe_.port().span());
    }
    return classes;
  }

  /// Returns the hosts of this cluster that have a MAC address, by their IP address.
  std::map<std::uint32_t, HostId> reserved_hosts() const {
    std::map<std::uint32_t, HostId> result;
    for (HostId id{0}; id.index < model_.hosts.size(); ++id.index) {
      if (const auto& host = model_.hosts[id]; !host.mac.empty() && model_[host.machines].in_use) {
        result.emplace(topology::address_number(host.address), id);
      }
    }
    return result;
  }

  const Model& model_;
  const DhcpView block_;
  DiagnosticSink& sink_;
  const model::PxeView pxe_ = topology::server_block<model::PxeView>(model_);
  const std::vector<topology::Network> networks_ = topology::networks(model_);
  const std::map<std::uint32_t, HostId> reserved_ = reserved_hosts();
};

}  // namespace

void add_service(Model& model, const backend::Engines&, ProvenanceGraph* provenance) {
  if (const auto block = topology::server_block<DhcpView>(model)) {
    topology::add_server_service(model, model.id_of(*block),
                                 {.ports = {{"dhcp", 67, "udp"}}, .files = {shared_path, servers_path}},
                                 provenance);
  }
}

void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink) {
  const auto block = topology::server_block<DhcpView>(input.model);
  if (!block) return;
  const KeaBuilder builder(input.model, block, sink);
  const auto owner = "service " + block->name;
  tree.add(print_json(builder.shared()).finish(shared_path, owner, false));
  tree.add(print_json(builder.servers()).finish(servers_path, owner, false));
}

void check(const Model& model, const backend::Engines&, DiagnosticSink& sink) {
  if (const auto block = topology::server_block<DhcpView>(model)) KeaBuilder(model, block, sink).shared();
}

}  // namespace herdc::dhcp
