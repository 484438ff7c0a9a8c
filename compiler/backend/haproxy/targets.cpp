// Builds the targets of a route: fixed servers, their check ports, and weights.

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <set>

#include "compiler/backend/haproxy/app_targets.h"
#include "compiler/model/topology/own_names.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/validation/host_pattern.h"

namespace herdc::haproxy {
namespace {

using model::PortView;
using topology::is_private;
using topology::RouteTarget;

/// HAProxy's resolver reads neither /etc/hosts nor the search domains.
void report_short_name(const RouteBuilder& builder, const std::string& name, Span span) {
  const auto workloads = model::all<model::Workload>(builder.model);
  const auto own = std::ranges::find_if(workloads, [&](auto workload) { return workload->name == name; });
  builder.sink.report(catalog::unresolvable_server, span, name, "the name has no domain")
      .with_hint(own == workloads.end()
                     ? "write a fully qualified name or an IP address"
                     : fmt::format("replace `servers` with `to = {}.ports.NAME`", (*own)->path));
}

/// Converts an entry of `servers`. A host of the cluster gets its address, because DNS may not know it.
Server literal_server(const RouteBuilder& builder, model::Typed<std::string> written) {
  Server server{*written, *written, {written.span()}};
  const auto colon = written->find(':');
  const auto name = written->substr(0, colon);
  if (!sema::is_dns_name(name)) return server;

  server.dns_name = name;
  if (const auto* host = topology::host_named(builder.model, name);
      host != nullptr && !host->address.empty()) {
    server.address = host->address + written->substr(colon);
    server.spans.push_back(host->span);
    return server;
  }
  if (name.find('.') == std::string::npos) report_short_name(builder, name, written.span());
  server.follows_dns = true;
  return server;
}

void add_literal_servers(const RouteBuilder& builder, const RouteTarget& source, Target& target) {
  if (source.servers.empty()) {
    builder.sink.report(catalog::empty_proxy_list, source.servers.span(), "servers")
        .with_hint("add a server, or remove the route");
  }
  for (const auto address : source.servers) target.servers.push_back(literal_server(builder, address));
}

/// Adds one server for each host of a service, or its container on the proxy's host if the port is private.
void add_service(const RouteBuilder& builder, const RouteTarget& source, PortView port, Target& target) {
  const auto number = topology::reachable_number(port);
  if (!number) return;
  const model::ServiceView service(builder.model[port->owner]);
  const bool is_replica = port->owner != source.port->owner;
  const auto prefix = source.weight || is_replica ? topology::server_prefix(builder.model, port) : "";
  const auto shown_service = prefix.empty() ? "" : service->name;
  if (is_private(port)) {
    target.servers.push_back({.name = prefix + "local",
                              .address = fmt::format("{}:{}", service->name, *number),
                              .spans = {port.span()},
                              .is_container = true,
                              .service = shown_service});
    return;
  }
  for (const auto id : service.on()) {
    const auto& host = builder.model.hosts[*id];
    target.servers.push_back(
        {.name = prefix + host.name,
         .address = fmt::format("{}:{}", port.address().at(*id).value_or(host.address), *number),
         .spans = {port.span(), host.span, id.span()},
         .host = host.name,
         .service = shown_service});
  }
}

/// Returns the route's `check_port`, or else the port of the `leader_check` that the route uses.
model::AnyView check_port_of(const RouteBuilder& builder, PortView port) {
  const auto own = builder.source.check_port();
  if (own || !port || !builder.source.only()) return own;
  const auto name = model::as<model::ServiceView>(builder.model[port->owner]).leader_check().port();
  return name ? model::AnyView(*name.raw()) : own;
}

/// Returns the port of the target that `check_port` names. Reports and returns an absent view if there is
/// none.
PortView named_check_port(const RouteBuilder& builder, PortView port) {
  const auto field = check_port_of(builder, port);
  const auto name = *field.text();
  const auto report = [&](const std::string& problem) {
    builder.sink
        .report(catalog::invalid_route_field, field.span(), "check_port", builder.route.label, problem)
        .with_hint("write a port number, or the name of a TCP port that each target has");
    return PortView();
  };
  if (!port) return report("`servers` have no named ports");
  const auto owner = model::as<model::Workload>(builder.model[port->owner]);
  const auto found = owner.ports()[name];
  if (!found || found.protocol() == "udp") {
    return report(fmt::format("`{}` has no TCP port `{}`", owner->path, name));
  }
  if (is_private(found) && !is_private(port)) return report(fmt::format("port `{}` is not published", name));
  return found;
}

void set_check_port(const RouteBuilder& builder, PortView port, Target& target) {
  const auto field = check_port_of(builder, port);
  target.check_tls = target.tls || port.speaks() == "https";
  target.check_http2 = port.speaks() == "h2c";
  if (!field) return;
  target.check_port_span = field.span();
  if (port && !is_private(port) && topology::replica_ports(builder.model, port).size() > 1) {
    builder.sink
        .report(catalog::invalid_route_field, field.span(), "check_port", builder.route.label,
                "each replica publishes it under another number")
        .with_hint("check the routed port, or set `publish = false` in both ports");
    return;
  }
  if (const auto number = field.as<std::int64_t>()) {
    check_range(builder, field.span(), "check_port", *number, 65535);
    target.check_port = *number;
    target.check_tls = false;
    target.check_http2 = false;
    return;
  }
  const auto named = named_check_port(builder, port);
  if (!named) return;
  target.checked = named;
  if (named->key != port->key) target.check_tls = named.speaks() == "https";
  target.check_http2 = named.speaks() == "h2c";
  target.check_port_span = named.span();
  if (target.scheduler.valid()) {
    check_on_app_port(builder, target);
  } else if (const auto number = topology::reachable_number(named)) {
    target.check_port = is_private(port) ? named.listen().value_or(0) : *number;
  }
}

bool is_app(const RouteBuilder& builder, PortView port) {
  return port && builder.model[port->owner].kind == schema::BlockType::app;
}

Target build_fixed_target(const RouteBuilder& builder, const RouteTarget& source) {
  Target target;
  target.port = source.port;
  if (source.port) {
    for (const auto port : topology::replica_ports(builder.model, source.port)) {
      add_service(builder, source, port, target);
    }
  } else {
    add_literal_servers(builder, source, target);
  }
  if (source.on) {
    builder.sink
        .report(catalog::inapplicable_route_field, source.on.span(), "on", builder.route.label,
                "this target is not an app")
        .with_fix(diagnostics::removal_fix(source.on.span()));
  }
  target.instances = std::ssize(target.servers);
  return target;
}

constexpr std::int64_t max_target_weight = 1'000'000;

/// Adds the targets of `source`, which share its weight equally.
void add_targets(RouteBuilder& builder, const RouteTarget& source) {
  auto targets = is_app(builder, source.port) ? build_app_targets(builder, source)
                                              : std::vector{build_fixed_target(builder, source)};
  const auto weight = std::clamp<std::int64_t>(source.weight.value_or(1), 0, max_target_weight);
  const auto tls = builder.source.backend_tls();
  for (auto& target : targets) {
    target.span = source.span;
    if (source.port) target.owner = builder.model[source.port->owner].name;
    target.share = weight * 1'000'000 / std::ssize(targets);
    target.tls = tls || (builder.route.http && source.port.speaks() == "https");
    target.http2 = builder.route.http && source.port.speaks() == "h2c";
    set_check_port(builder, source.port, target);
    builder.route.targets.push_back(target);
  }
}

void check_duplicates(const RouteBuilder& builder) {
  std::set<std::pair<std::string, model::DeclId>> seen;
  std::set<std::string> reported;
  const auto add = [&](const std::string& name, model::DeclId scheduler, Span span) {
    if (!seen.emplace(name, scheduler).second && reported.insert(name).second) {
      builder.sink.report(catalog::duplicate_server, span, name, builder.route.label)
          .with_fix(diagnostics::removal_fix(span));
    }
  };
  for (const auto address : topology::servers_of(builder.source)) add(*address, {}, address.span());
  for (const auto& target : builder.route.targets) {
    if (const auto port = target.port) {
      add(fmt::format("{}.ports.{}", builder.model[port->owner].path, port->key), target.scheduler,
          target.span);
    }
  }
}

bool has_valid_weights(const RouteBuilder& builder, const std::vector<RouteTarget>& sources) {
  for (const auto& source : sources) {
    if (*source.weight >= 0 && *source.weight <= max_target_weight) continue;
    builder.sink.report(catalog::invalid_route_field, source.weight.span(), "weight", builder.route.label,
                        fmt::format("it must be from 0 to {}", max_target_weight));
    return false;
  }
  if (std::ranges::any_of(sources, [](const auto& source) { return *source.weight > 0; })) return true;
  builder.sink
      .report(catalog::invalid_route_field, builder.source.targets().span(), "targets", builder.route.label,
              "all weights are 0")
      .with_hint("give at least one target a positive `weight`");
  return false;
}

}  // namespace

void scale_weights(std::vector<Target>& targets) {
  constexpr std::int64_t max_server_weight = 256;
  const auto per_server = [](const Target& target) {
    return target.share / std::max<std::int64_t>(target.instances, 1);
  };
  std::int64_t divisor = 0, largest = 1;
  for (const auto& target : targets) {
    divisor = std::gcd(divisor, per_server(target));
    largest = std::max(largest, per_server(target));
  }
  // Small weights interleave the servers best, so exact ratios are not scaled up.
  const auto top = std::min(max_server_weight, largest / std::max<std::int64_t>(divisor, 1));
  for (auto& target : targets) {
    const auto rounded = (per_server(target) * top + largest / 2) / largest;
    target.weight = target.share == 0 ? 0 : std::max<std::int64_t>(rounded, 1);
  }
}

void build_targets(RouteBuilder& builder) {
  const auto sources = topology::targets_of(builder.source);
  for (const auto& source : sources) add_targets(builder, source);
  check_duplicates(builder);
  use_health_of_apps(builder);
  if (builder.source.targets() ? has_valid_weights(builder, sources) : builder.route.targets.size() > 1) {
    scale_weights(builder.route.targets);
  }
  const auto slots = builder.source.slots();
  if (slots &&
      std::ranges::none_of(sources, [&](const auto& source) { return is_app(builder, source.port); })) {
    builder.sink.report(catalog::slots_without_app, slots.span(), builder.route.label)
        .with_fix(diagnostics::removal_fix(slots.span()));
  }
}

std::vector<Span> server_origins(const Target& target, const Server& server) {
  auto spans = server.spans;
  spans.push_back(target.check_port_span);
  return spans;
}

}  // namespace herdc::haproxy
