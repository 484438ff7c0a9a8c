#include "compiler/backend/haproxy/listeners.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "compiler/backend/haproxy/sections.h"
#include "compiler/model/topology/networks.h"

namespace herdc::haproxy {
namespace {

// HAProxy's HTX format stores the length of a header value in 20 bits.
constexpr std::int64_t smallest_header_limit = 1 << 10, largest_header_limit = 1 << 20;

// The host itself, and the networks that Docker assigns first. Local containers have such an address.
// Source: `default-address-pools` in the documentation of dockerd.
constexpr std::string_view local_networks = "127.0.0.0/8 ::1 172.16.0.0/12";

// HAProxy reads at most 64 words of a line (MAX_LINE_ARGS).
constexpr std::size_t networks_per_line = 8;

// How many trusted proxies a request may have passed. HAProxy has no loops.
constexpr int max_trusted_hops = 3;

ClusterNetworks networks_of_group(const model::Model& model, const model::Declaration& group) {
  ClusterNetworks result;
  result.group = model.id_of(group);
  std::set<std::string> ipv4, ipv6;
  for (const auto id : model::host_list(group)) {
    const auto& host = model.hosts[*id];
    result.origins.push_back(host.span);
    for (const auto& address : {host.address, host.public_address}) {
      if (address.empty()) continue;
      (address.find(':') == std::string::npos ? ipv4 : ipv6).insert(address);
    }
  }
  result.networks = topology::cidr_blocks(ipv4);
  result.networks.insert(result.networks.end(), ipv6.begin(), ipv6.end());
  return result;
}

std::vector<ClusterNetworks> networks_of_cluster(const model::Model& model) {
  std::vector<ClusterNetworks> result;
  for (const auto kind : {schema::BlockType::machines, schema::BlockType::slaves}) {
    for (const auto group : model::valid_of_kind(model, kind)) {
      result.push_back(networks_of_group(model, model[group]));
    }
  }
  for (const auto id : model::valid_of_kind(model, schema::BlockType::kubernetes)) {
    const auto nodes = model::KubernetesView(model[id]).nodes();
    std::set<std::string> addresses;
    for (const auto node : nodes) addresses.insert(*node);
    result.push_back({topology::cidr_blocks(addresses), {nodes.span()}});
  }
  return result;
}

/// Returns the networks of a list, and reports a list that is set but empty.
std::vector<SpannedString> nonempty_networks(model::ListView<model::Typed<std::string>> list,
                                             std::string_view field, std::string hint, DiagnosticSink& sink) {
  if (list && list.empty()) {
    sink.report(catalog::empty_proxy_list, list.span(), std::string(field)).with_hint(std::move(hint));
  }
  std::vector<SpannedString> networks;
  for (const auto cidr : list) networks.push_back({*cidr, cidr.span()});
  return networks;
}

/// Docker forwards IPv6 connections to an IPv4 bridge through its userland proxy, which hides the client's
/// address from `allow_from`, the limits and the logs.
void check_ipv6_network(model::ProxyView declaration, Span span, DiagnosticSink& sink) {
  if (declaration.network() == "host") return;
  sink.report(catalog::ipv6_needs_host_network, span, declaration->name)
      .with_hint(
          "set `network = \"host\"`; on a bridge network, all IPv6 clients would have Docker's address");
}

void add_source_acl(artifact::Lines& lines, std::string_view name,
                    const std::vector<SpannedString>& networks) {
  for (const auto& network : networks) {
    lines.add(fmt::format("  acl {} src {}", name, word(network.text)), network.span);
  }
}

void add_unlimited_clients(artifact::Lines& lines, const Proxy& proxy) {
  lines.add(fmt::format("  acl unlimited src {}", local_networks));
  for (const auto& group : proxy.listeners.cluster) add_group_acl(lines, "unlimited src", group);
  add_source_acl(lines, "unlimited", proxy.trusted_proxies);
}

/// Idle connections count against `maxconn`, so one client without a limit could stall the proxy. The default
/// is generous, because a whole office can share one address.
void add_client_limit(artifact::Lines& lines, const Proxy& proxy) {
  const auto& configured = proxy.listeners.client_connections;
  const auto limit = configured ? configured->value : (proxy.connections + 1) / 2;
  const auto span = configured ? configured->span : proxy.connections_span;

  lines.add("  # Limit the connections of each client, other than the cluster and `trusted_proxies`.");
  add_unlimited_clients(lines, proxy);
  const auto add_rules = [&](std::string_view stage, std::string_view condition) {
    // An IPv6 client can choose any address of its /64.
    lines.add(fmt::format("  tcp-request {0} track-sc2 src,ipmask(32,64) table limit:clients if {1}\n"
                          "  tcp-request {0} reject if {{ sc2_conn_cur gt {2} }}",
                          stage, condition, limit),
              span);
  };
  if (proxy.listeners.proxy_protocol.empty()) {
    add_rules("connection", "!unlimited");
  } else {
    add_rules("connection", "!sends_proxy_header !unlimited");
    add_rules("session", "!unlimited");  // only now is the address from the PROXY header known
  }
}

void add_stats(artifact::Lines& all, const Proxy& proxy, const Stats& stats) {
  artifact::Lines lines(stats.port.span);
  lines.add("").add("frontend stats");
  add_bind_lines(lines, proxy, stats.port.value, "", stats.port.span);
  add_source_acl(lines, "allowed", stats.allowed);
  lines.add("  tcp-request connection reject unless allowed");
  if (!proxy.trusted_proxies.empty()) {
    add_client_lookup(lines, proxy);
    for (const auto& network : stats.allowed) add_client_acl(lines, proxy, "allowed_client", network);
    lines.add("  http-request deny deny_status 403 unless allowed_client", proxy.trusted_proxies_span);
  }
  lines.add(R"(  option dontlog-normal
  http-request use-service prometheus-exporter if { path /metrics }
  stats enable
  stats uri /
  stats refresh 10s)");
  all.append(lines);
}

}  // namespace

Listeners build_listeners(const model::Model& model, model::ProxyView declaration, DiagnosticSink& sink) {
  Listeners result;
  result.ipv6 = declaration.ipv6().is_true();
  if (declaration.ipv6().exists()) result.ipv6_span = declaration.ipv6().span();
  for (const auto id : declaration.on()) {
    if (!declaration.ipv6().exists() && model.hosts[*id].public_address.find(':') != std::string::npos) {
      result.ipv6 = true;
      result.ipv6_span = declaration.on().span();
    }
  }
  if (result.ipv6) check_ipv6_network(declaration, result.ipv6_span, sink);
  result.proxy_protocol =
      nonempty_networks(declaration.proxy_protocol(), "proxy_protocol",
                        "list the networks of the load balancers, or remove the field", sink);
  if (declaration.proxy_protocol()) result.proxy_protocol_span = declaration.proxy_protocol().span();
  if (const auto limit = declaration.max_client_connections()) {
    result.client_connections = {*limit, limit.span()};
    if (*limit < 1) {
      sink.report(catalog::platform_limit, limit.span(), "max_client_connections", std::to_string(*limit),
                  "HAProxy", "1 or more")
          .with_hint("remove the field to allow half of `max_connections`");
    }
  }
  result.cluster = networks_of_cluster(model);
  if (const auto limit = declaration.max_header_size()) {
    if (limit->count < smallest_header_limit || limit->count > largest_header_limit) {
      sink.report(catalog::platform_limit, limit.span(), "max_header_size",
                  fmt::format("{} bytes", limit->count), "HAProxy", "1KiB to 1MiB");
    } else {
      result.header_size = {limit->count, limit.span()};
    }
  }
  if (const auto stats = declaration.stats()) {
    result.stats = {{*stats.port(), stats.port().span()},
                    nonempty_networks(stats.allow_from(), "allow_from",
                                      "list the networks of your operators and of Prometheus", sink)};
  }
  return result;
}

// Separate sockets keep the addresses of IPv4 clients from being logged and forwarded as ::ffff:A.B.C.D.
void add_bind_lines(artifact::Lines& lines, const Proxy& proxy, std::int64_t port, std::string_view options,
                    Span span) {
  lines.add(fmt::format("  bind :{}{}", port, options), span);
  if (proxy.listeners.ipv6) lines.add(fmt::format("  bind :::{} v6only{}", port, options), span);
}

void add_connection_rules(artifact::Lines& lines, const Proxy& proxy) {
  const auto& listeners = proxy.listeners;
  add_source_acl(lines, "sends_proxy_header", listeners.proxy_protocol);
  if (!listeners.proxy_protocol.empty()) {
    lines.add("  tcp-request connection expect-proxy layer4 if sends_proxy_header",
              listeners.proxy_protocol_span);
  }
  add_client_limit(lines, proxy);
}

// Each proxy appends the address of its own client, so only the end of the header can be believed. An entry
// that is no address matches no network.
void add_client_lookup(artifact::Lines& all, const Proxy& proxy) {
  if (proxy.trusted_proxies.empty()) return;
  // Some load balancers, such as Azure's Application Gateway, append the client's port.
  constexpr std::string_view without_port = R"(regsub("^([0-9.]+):[0-9]+$","\1"))";
  artifact::Lines lines(proxy.trusted_proxies_span);
  lines.add("  # The client is the last address in X-Forwarded-For that is not one of `trusted_proxies`.");
  lines.add("  http-request set-var(txn.client) src");
  for (const auto& network : proxy.trusted_proxies) add_client_acl(lines, proxy, "is_relay", network);
  for (int hop = 1; hop <= max_trusted_hops; ++hop) {
    const auto entry = fmt::format("req.hdr(x-forwarded-for,-{}),{}", hop, without_port);
    lines.add(fmt::format("  http-request set-var(txn.client) {} if is_relay", word(entry)));
  }
  lines.add(
      fmt::format("  http-request unset-var(txn.client) if is_relay {{ req.hdr_cnt(x-forwarded-for) gt {} }}",
                  max_trusted_hops));
  all.append(lines);
}

void add_client_acl(artifact::Lines& lines, const Proxy& proxy, std::string_view name,
                    const SpannedString& network) {
  const auto* client = proxy.trusted_proxies.empty() ? "src" : "var(txn.client) -m ip";
  lines.add(fmt::format("  acl {} {} {}", name, client, word(network.text)), network.span);
}

void add_group_acl(artifact::Lines& lines, std::string_view criterion, const ClusterNetworks& group) {
  const auto& networks = group.networks;
  for (std::size_t first = 0; first < networks.size(); first += networks_per_line) {
    auto line = fmt::format("  acl {}", criterion);
    for (auto i = first; i < std::min(first + networks_per_line, networks.size()); ++i) {
      line += " " + word(networks[i]);
    }
    lines.add(line, group.origins);
  }
}

void add_header_limit(artifact::Lines& lines, const Proxy& proxy) {
  if (const auto& limit = proxy.listeners.header_size) {
    lines.add(fmt::format("  http-request return status 431 content-type text/plain string \"The request "
                          "headers are too large.\" if {{ req.hdrs,length gt {} }}",
                          limit->value),
              limit->span);
  }
}

void add_listener_sections(artifact::Lines& lines, const Proxy& proxy) {
  // There are at most as many clients as connections, and a full table evicts only unused entries.
  lines.add(fmt::format("\nbackend limit:clients\n  stick-table type ipv6 size {} expire 1s store conn_cur",
                        2 * proxy.connections + 64),
            proxy.connections_span);
  if (proxy.listeners.stats) add_stats(lines, proxy, *proxy.listeners.stats);
}

}  // namespace herdc::haproxy
