#include "compiler/backend/haproxy/proxy.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/haproxy/certificates.h"
#include "compiler/backend/haproxy/listeners.h"
#include "compiler/backend/haproxy/raw_lines.h"
#include "compiler/backend/haproxy/route_builder.h"
#include "compiler/model/topology/engines/marathons.h"
#include "compiler/model/topology/ports.h"
#include "compiler/support/base/text.h"

namespace herdc::haproxy {
namespace {

namespace field = schema::field;

model::TargetsView targets_of(const model::Model& model) {
  return model::ClusterView(model[model.cluster]).targets();
}

// The first version with `http-check send`, `.if defined()` and the other directives in the configuration.
constexpr Version min_haproxy_version{2, 4};
// Older masters write `elected_time` after the completed frameworks, which can exceed the default buffer.
constexpr Version mesos_with_early_leader{0, 27};
constexpr std::int64_t large_buffer = 262'144;
// The headers share a buffer with the request line and with the headers that the proxy adds.
constexpr std::int64_t header_margin = 8192;
// The bytes per connection in addition to its two buffers. HAProxy's documentation gives about 40 KiB for
// TLS.
constexpr std::int64_t connection_overhead = 49'152;

// HAProxy needs two file descriptors per connection and does not start without them. Containers inherit
// systemd's hard limit of 524288 unless the Docker daemon is configured with another one.
constexpr std::int64_t max_connections = 200'000;
// MAX_THREADS in the output of `haproxy -vv`.
constexpr std::int64_t max_threads = 64;

/// Returns whether a route selects the leader among old Mesos masters.
bool needs_large_buffer(const model::Model& model, const Proxy& proxy) {
  return target_version(model, field::targets::mesos) < mesos_with_early_leader &&
         std::ranges::any_of(proxy.routes, &Route::leader);
}

void set_buffer_size(const model::Model& model, Proxy& proxy) {
  if (const auto& limit = proxy.listeners.header_size) {
    proxy.buffer = std::max(proxy.buffer, limit->value + header_margin);
    proxy.buffer_span = limit->span;
  }
  if (needs_large_buffer(model, proxy)) proxy.buffer = std::max(proxy.buffer, large_buffer);
}

/// Sets the connection limit to `max_connections`, or to the number of busy connections that fit into half of
/// `memory`. The other half is left for certificates and for the previous process during a reload.
///
/// Reports a `max_connections` that is out of range or does not fit into `memory`.
void set_connection_limit(model::ProxyView declaration, Proxy& proxy, DiagnosticSink& sink) {
  const auto memory = declaration.memory()->count;
  const auto memory_span = declaration.memory().span();
  const auto per_connection = 2 * proxy.buffer + connection_overhead;
  const auto configured = declaration.max_connections();
  proxy.connections_from_memory = !configured;
  if (!configured) {
    proxy.connections = std::clamp<std::int64_t>(memory / 2 / per_connection, 64, max_connections);
    proxy.connections_span = memory_span;
    return;
  }
  const auto limit = proxy.connections = *configured;
  proxy.connections_span = configured.span();
  if (limit < 1 || limit > max_connections) {
    sink.report(catalog::platform_limit, configured.span(), "max_connections", std::to_string(limit),
                "HAProxy", fmt::format("1 to {}", max_connections))
        .with_hint("remove `max_connections` to derive the limit from `memory`");
  } else if (limit * per_connection > memory) {
    sink.report(catalog::connections_exceed_memory, configured.span(), limit,
                ((limit * per_connection - 1) >> 20) + 1, declaration->name, memory >> 20)
        .with_hint(fmt::format("raise `memory`, or lower `max_connections` to {}", memory / per_connection));
  }
}

/// Sets the number of threads to `cpus`, rounded up. HAProxy's default is one thread per core of the host,
/// regardless of the container's CPU quota.
void set_threads(model::ProxyView declaration, Proxy& proxy) {
  const auto cpus = *declaration.cpus();
  proxy.threads = std::clamp<std::int64_t>(cpus.floor() + (cpus.is_integer() ? 0 : 1), 1, max_threads);
  proxy.threads_span = declaration.cpus().span();
}

/// keepalived moves the virtual IP between hosts, so it must not be the fixed address of any of them.
void check_virtual_ip(const model::Model& model, model::VipView vip, DiagnosticSink& sink) {
  for (const auto& host : model.hosts) {
    if (vip.address() == host.address) {
      sink.report(catalog::vip_is_host_address, vip.address().span(), host.address, host.name)
          .with_note(host.span, "the host is declared here")
          .with_hint("use an unassigned address in the same network");
    }
  }
  if (const auto group = vip.group().value_or(1); group < 1 || group > 255) {
    sink.report(catalog::platform_limit, vip.group().span(), "group", std::to_string(group), "HAProxy",
                "1 to 255 (VRRP)");
  }
}

/// A trusted proxy chooses the address that `allow_from` tests.
void check_trusted_proxies(model::ProxyView declaration, const Proxy& proxy, DiagnosticSink& sink) {
  if (!topology::is_open_to_the_public(declaration.trusted_proxies())) return;
  for (const auto& route : proxy.routes) {
    const auto clients = route.source.allow_from();
    if (!route.valid || !route.http || !topology::is_restricted(clients) ||
        topology::names_cluster(clients)) {
      continue;
    }
    sink.report(catalog::inapplicable_route_field, clients.span(), "allow_from", route.label,
                "any client can claim an allowed address")
        .with_note(proxy.trusted_proxies_span, "the `X-Forwarded-For` of these networks is trusted")
        .with_hint("list only the load balancers in `trusted_proxies`");
    return;
  }
}

void check_version(const model::Model& model, const Proxy& proxy, DiagnosticSink& sink) {
  const auto version = target_version(model, field::targets::haproxy);
  if (version >= min_haproxy_version) return;
  const auto span = targets_of(model).haproxy().span();
  sink.report(catalog::haproxy_too_old, span, fmt::format("{}.{}", version.first, version.second))
      .with_note(proxy.span, "the proxy is declared here")
      .with_fix(diagnostics::replacement_fix(
          span, fmt::format("\"{}.{}\"", min_haproxy_version.first, min_haproxy_version.second)));
}

}  // namespace

Version target_version(const model::Model& model, schema::FieldId id) {
  const auto targets = targets_of(model);
  const auto text = model::Typed<std::string>(targets ? targets->find(id) : nullptr)
                        .value_or(std::string(schema::info(id).fallback));
  const auto parts = split(replace_all(text, "\"", ""), ".");
  return {std::stoll(parts[0]), std::stoll(parts[1])};
}

bool has_apps(const Proxy& proxy) {
  return !proxy.apis.empty();
}

Proxy build_proxy(const model::Model& model, const backend::Engines& engines, model::DeclId id,
                  DiagnosticSink& sink) {
  const model::ProxyView declaration(model[id]);
  Proxy proxy;
  proxy.name = declaration->name;
  proxy.cluster = model[model.cluster].name;
  proxy.span = declaration->span;
  proxy.port = *declaration.port();
  proxy.port_span = declaration.port().span();
  proxy.tls = build_tls(model, declaration, sink);
  proxy.listeners = build_listeners(model, declaration, sink);
  proxy.raw = build_raw_block(declaration, sink);
  if (const auto secret = topology::marathon_login(model, declaration)) {
    proxy.marathon_credentials = SpannedString{model[*secret].name, secret.span()};
  }
  proxy.routes_span = declaration.route().span();
  const auto trusted = declaration.trusted_proxies();
  for (const auto cidr : trusted) proxy.trusted_proxies.push_back({*cidr, cidr.span()});
  if (trusted) proxy.trusted_proxies_span = trusted.span();
  build_routes(model, engines, declaration, proxy, sink);
  check_trusted_proxies(declaration, proxy, sink);
  set_threads(declaration, proxy);
  set_buffer_size(model, proxy);
  set_connection_limit(declaration, proxy, sink);
  check_version(model, proxy, sink);
  check_virtual_ip(model, declaration.vip(), sink);
  return proxy;
}

}  // namespace herdc::haproxy
