#include "compiler/backend/haproxy/listeners.h"

#include <fmt/format.h>

#include <array>

#include "compiler/backend/haproxy/sections.h"

namespace herdc::haproxy {
namespace {

// HAProxy's HTX format stores the length of a header value in 20 bits.
constexpr std::int64_t smallest_header_limit = 1 << 10, largest_header_limit = 1 << 20;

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

void add_source_acl(artifact::Lines& lines, std::string_view name, const std::vector<SpannedString>& networks,
                    Span user = {}) {
  for (const auto& network : networks) {
    lines.add(fmt::format("  acl {} src {}", name, word(network.text)), {network.span, user});
  }
}

void add_client_limit(artifact::Lines& lines, const Proxy& proxy) {
  const auto& limit = *proxy.listeners.client_connections;
  const bool relayed = !proxy.listeners.proxy_protocol.empty();
  add_source_acl(lines, "unlimited", proxy.trusted_proxies, limit.span);
  const auto add_rules = [&](std::string_view stage, std::string exempt) {
    if (!proxy.trusted_proxies.empty()) exempt += " !unlimited";
    lines.add(fmt::format("  tcp-request {0} track-sc2 src table limit:clients{1}{2}\n"
                          "  tcp-request {0} reject if {{ sc2_conn_cur gt {3} }}",
                          stage, exempt.empty() ? "" : " if", exempt, limit.value),
              {limit.span, proxy.trusted_proxies_span, proxy.listeners.proxy_protocol_span});
  };
  add_rules("connection", relayed ? " !sends_proxy_header" : "");
  if (relayed) add_rules("session", "");  // only now is the address from the PROXY header known
}

void add_stats(artifact::Lines& all, const Proxy& proxy, const Stats& stats) {
  artifact::Lines lines(stats.port.span);
  lines.add("").add("frontend stats");
  add_bind_lines(lines, proxy, stats.port.value, "", {stats.port.span});
  add_source_acl(lines, "allowed", stats.allowed);
  lines.add(R"(  tcp-request connection reject unless allowed
  option dontlog-normal
  http-request use-service prometheus-exporter if { path /metrics }
  stats enable
  stats uri /
  stats refresh 10s)");
  all.append(lines, std::array{stats.span});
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
      sink.report(catalog::haproxy_limit, limit.span(), "max_client_connections", std::to_string(*limit),
                  "1 or more")
          .with_hint("remove the field to allow any number");
    }
  }
  if (const auto limit = declaration.max_header_size()) {
    if (limit->count < smallest_header_limit || limit->count > largest_header_limit) {
      sink.report(catalog::haproxy_limit, limit.span(), "max_header_size",
                  fmt::format("{} bytes", limit->count), "1KiB to 1MiB");
    } else {
      result.header_size = {limit->count, limit.span()};
    }
  }
  if (const auto stats = declaration.stats()) {
    result.stats = {{*stats.port(), stats.port().span()},
                    nonempty_networks(stats.allow_from(), "allow_from",
                                      "list the networks of your operators and of Prometheus", sink),
                    stats.span()};
  }
  return result;
}

// Separate sockets keep the addresses of IPv4 clients from being logged and forwarded as ::ffff:A.B.C.D.
void add_bind_lines(artifact::Lines& lines, const Proxy& proxy, std::int64_t port, std::string_view options,
                    std::vector<Span> origins) {
  origins.push_back(proxy.listeners.ipv6_span);
  lines.add(fmt::format("  bind :{}{}", port, options), origins);
  if (proxy.listeners.ipv6) lines.add(fmt::format("  bind :::{} v6only{}", port, options), origins);
}

void add_connection_rules(artifact::Lines& lines, const Proxy& proxy) {
  const auto& listeners = proxy.listeners;
  add_source_acl(lines, "sends_proxy_header", listeners.proxy_protocol);
  if (!listeners.proxy_protocol.empty()) {
    lines.add("  tcp-request connection expect-proxy layer4 if sends_proxy_header",
              listeners.proxy_protocol_span);
  }
  if (listeners.client_connections) add_client_limit(lines, proxy);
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
  if (const auto& limit = proxy.listeners.client_connections) {
    auto origins = proxy.memory_spans;
    origins.push_back(limit->span);
    // There are at most as many clients as connections, and a full table evicts only unused entries.
    lines.add(fmt::format("\nbackend limit:clients\n  stick-table type ipv6 size {} expire 1s store conn_cur",
                          2 * proxy.connections + 64),
              origins);
  }
  if (proxy.listeners.stats) add_stats(lines, proxy, *proxy.listeners.stats);
}

}  // namespace herdc::haproxy
