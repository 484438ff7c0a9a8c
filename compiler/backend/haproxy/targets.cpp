// Builds the targets of a route: fixed servers, slots for the tasks of apps, and weights.

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <set>

#include "compiler/backend/haproxy/route_builder.h"
#include "compiler/domain/marathons.h"
#include "compiler/domain/ports.h"
#include "compiler/model/apps.h"
#include "compiler/model/schedulers.h"

namespace herdc::haproxy {
namespace {

namespace field = schema::field;
using domain::is_private;
using domain::RouteTarget;
using model::PortView;

/// Returns whether a port has a number. The Docker backend reports service ports that have none.
bool has_number(PortView port) {
  return port.host_port() || port.listen();
}

/// Returns the number at which a proxy reaches a port of a service.
std::int64_t number_of(PortView port) {
  return port.host_port() && !is_private(port) ? *port.host_port() : *port.listen();
}

/// Returns "ADDRESS:PORT" for a port of a service on `host`. The port must have a number.
std::string socket_address(const model::Model& model, PortView port, model::HostId host) {
  return fmt::format("{}:{}", port.address().at(host).value_or(model.hosts[host].address), number_of(port));
}

void add_literal_servers(const RouteBuilder& builder, const RouteTarget& source, Target& target) {
  if (source.servers.empty())
    builder.sink.report(catalog::empty_proxy_list, source.servers.span(), "servers")
        .with_hint("add a server, or remove the route");
  for (const auto address : source.servers) target.servers.push_back({*address, *address, {address.span()}});
}

/// Adds one server for each host of a service, or its container on the proxy's host if the port is private.
void add_service(const RouteBuilder& builder, const RouteTarget& source, Target& target) {
  const auto port = source.port;
  if (!has_number(port)) return;
  const model::ServiceView service(builder.model[port->owner]);
  const auto prefix = source.weight ? domain::server_prefix(builder.model, port) : "";
  if (source.weight) target.spans.insert(target.spans.end(), {service->span, service.name().span()});
  if (is_private(port)) {
    target.servers.push_back({prefix + "local",
                              fmt::format("{}:{}", service->name, number_of(port)),
                              {port.span(), port.publish().span(), service->span, service.name().span()},
                              true});
    return;
  }
  for (const auto id : service.on()) {
    const auto& host = builder.model.hosts[*id];
    target.servers.push_back({prefix + host.name,
                              socket_address(builder.model, port, *id),
                              {port.span(), host.span, service.on().span()}});
  }
}

constexpr std::int64_t min_slots = 8;
// The `roundrobin` algorithm supports 4095 active servers.
constexpr std::int64_t max_slots = 4000;

/// Returns the Marathon service that runs `app`, or an absent view. The Marathon backend reports ambiguity.
model::ServiceView marathon_of(const RouteBuilder& builder, model::AppView app, Span use) {
  if (app.on()) {
    const auto id = model::scheduler_on(builder.model, *app, "marathon");
    return id.valid() ? model::ServiceView(builder.model[id]) : model::ServiceView();
  }
  const auto all = domain::marathons_of(builder.model);
  if (all.empty())
    builder.sink.report(catalog::no_marathon_for_route, use)
        .with_note(app->span, "the app is declared here")
        .with_hint("declare a service from `std.marathon.server`, or one with `provides = \"marathon\"`");
  return all.size() == 1 ? model::ServiceView(builder.model[all.front()]) : model::ServiceView();
}

/// Records the addresses of Marathon's API, which is on the port `http` or else on the first port.
void add_marathon(RouteBuilder& builder, model::ServiceView marathon) {
  auto& addresses = builder.proxy.marathons[marathon->name];
  const auto ports = marathon.ports();
  const auto port = ports.contains("http") || ports.empty() ? ports["http"] : (*ports.begin()).second;
  if (!has_number(port) || !addresses.empty()) return;
  for (const auto host : marathon.on())
    addresses.push_back({socket_address(builder.model, port, *host), ports.span(),
                         builder.model.hosts[*host].span, marathon.on().span(), marathon.name().span()});
}

/// Records the addresses of the agents, because Marathon identifies the agent of a task by its host name.
void add_agents(RouteBuilder& builder) {
  if (!builder.proxy.hosts.empty()) return;
  for (const auto id : builder.model.of_kind(schema::BlockType::slaves))
    for (const auto host : builder.model.hosts_of(id)) {
      const auto& row = builder.model.hosts[host];
      if (!row.address.empty()) builder.proxy.hosts.push_back({row.name, {row.address, row.span}});
    }
}

/// Returns the word by which the refresher finds the port `name` of `app`: the name itself, or `@INDEX` for
/// Marathon before 1.1, whose app definitions have no port names.
std::string port_selector(const RouteBuilder& builder, model::AppView app, const std::string& name) {
  if (target_version(builder.model, field::targets::marathon) >= Version{1, 1}) return name;
  const auto ports = app.ports().in_written_order();
  const auto found = std::ranges::find(ports, name, [](const auto& entry) { return entry.first; });
  return fmt::format("@{}", found - ports.begin());
}

void check_slot_count(const RouteBuilder& builder, model::AppView app, std::int64_t count) {
  const auto instances = *app.instances();
  const auto span = builder.source.slots().span();
  if (count < 1 || count > max_slots)
    builder.sink.report(catalog::haproxy_limit, span, "slots", std::to_string(count),
                        fmt::format("1 to {}", max_slots));
  else if (count < instances)
    builder.sink.report(catalog::too_few_slots, span, count, app->name, instances)
        .with_note(app.instances().span(), "the instances are set here")
        .with_fix(diagnostics::replacement_fix(span, std::to_string(instances)));
}

void add_slots(RouteBuilder& builder, PortView port, Target& target) {
  const model::AppView app(builder.model[port->owner]);
  const auto marathon = marathon_of(builder, app, port.span());
  if (!marathon) return;
  const auto slots = builder.source.slots();
  target.instances = *app.instances();
  // The names identify the app, so that its tasks survive a reload that adds or removes other targets.
  target.slots = Slots{fmt::format("{}.{}.task", app->name, port->key),
                       slots.value_or(std::max(min_slots, 2 * target.instances)),
                       marathon->name,
                       model::app_id(app),
                       port_selector(builder, app, port->key),
                       {port.span(), app->span, app.name().span(), app.group().span(), app.instances().span(),
                        slots.span(), app.ports().span(), app.on().span(), marathon.name().span(),
                        model::ClusterView(builder.model[builder.model.cluster]).targets().span()}};
  check_slot_count(builder, app, target.slots->count);
  add_marathon(builder, marathon);
  add_agents(builder);
}

/// Returns the port of the target that `check_port` names. Reports and returns an absent view if there is
/// none.
PortView named_check_port(const RouteBuilder& builder, PortView port) {
  const auto field = builder.source.check_port();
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
  if (!found || found.protocol() != "tcp")
    return report(fmt::format("`{}` has no TCP port `{}`", owner->path, name));
  if (is_private(found) && !is_private(port)) return report(fmt::format("port `{}` is not published", name));
  return found;
}

void set_check_port(const RouteBuilder& builder, PortView port, Target& target) {
  const auto field = builder.source.check_port();
  target.check_tls = target.tls || port.speaks() == "https";
  if (!field) return;
  target.spans.push_back(field.span());
  if (const auto number = field.as<std::int64_t>()) {
    check_range(builder, field.span(), "check_port", *number, 65535);
    target.check_port = *number;
    target.check_tls = false;
    return;
  }
  const auto named = named_check_port(builder, port);
  if (!named) return;
  if (named->key != port->key) target.check_tls = named.speaks() == "https";
  target.spans.insert(target.spans.end(), {named.span(), named.speaks().span()});
  if (target.slots)
    target.slots->check_port = port_selector(builder, model::AppView(builder.model[port->owner]), named->key);
  else if (has_number(named))
    target.check_port = is_private(port) ? named.listen().value_or(0) : number_of(named);
}

Target build_target(RouteBuilder& builder, const RouteTarget& source) {
  Target target;
  if (!source.port)
    add_literal_servers(builder, source, target);
  else if (builder.model[source.port->owner].kind == schema::BlockType::app)
    add_slots(builder, source.port, target);
  else
    add_service(builder, source, target);
  if (!target.slots) target.instances = std::ssize(target.servers);
  const auto tls = builder.source.backend_tls();
  target.tls = tls || (builder.route.http && source.port.speaks() == "https");
  if (tls) target.spans.push_back(tls.span());
  if (source.port.speaks()) target.spans.push_back(source.port.speaks().span());
  set_check_port(builder, source.port, target);
  return target;
}

void check_duplicates(const RouteBuilder& builder) {
  std::set<std::string> seen;
  const auto add = [&](const std::string& name, Span span) {
    if (!seen.insert(name).second)
      builder.sink.report(catalog::duplicate_server, span, name, builder.route.label)
          .with_fix(diagnostics::removal_fix(span));
  };
  for (const auto address : domain::servers_of(builder.source)) add(*address, address.span());
  for (const auto port : domain::ports_of(builder.source))
    add(fmt::format("{}.ports.{}", builder.model[port->owner].path, port->key), port.span());
}

constexpr std::int64_t max_server_weight = 256;
constexpr std::int64_t max_target_weight = 1'000'000;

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

/// Divides the weight of each target among its instances, and scales the results to HAProxy's range.
void set_weights(RouteBuilder& builder, const std::vector<RouteTarget>& sources) {
  auto& targets = builder.route.targets;
  std::vector<std::int64_t> shares;
  std::vector<Span> origins{builder.source.targets().span()};
  for (std::size_t i = 0; i < targets.size(); ++i) {
    shares.push_back(*sources[i].weight * 1'000'000 / std::max<std::int64_t>(targets[i].instances, 1));
    origins.push_back(sources[i].weight.span());
    for (const auto& spans : {targets[i].slots ? targets[i].slots->spans : std::vector<Span>{},
                              targets[i].servers.empty() ? std::vector<Span>{} : targets[i].servers[0].spans})
      origins.insert(origins.end(), spans.begin(), spans.end());
  }
  // Small weights interleave the servers best, so exact ratios are not scaled up.
  const auto divisor = std::accumulate(shares.begin(), shares.end(), std::int64_t{0},
                                       [](auto a, auto b) { return std::gcd(a, b); });
  const auto largest = std::max<std::int64_t>(std::ranges::max(shares), 1);
  const auto top = std::min(max_server_weight, largest / std::max<std::int64_t>(divisor, 1));
  for (std::size_t i = 0; i < targets.size(); ++i) {
    const auto rounded = (shares[i] * top + largest / 2) / largest;
    targets[i].weight = *sources[i].weight == 0 ? 0 : std::max<std::int64_t>(rounded, 1);
    targets[i].spans.insert(targets[i].spans.end(), origins.begin(), origins.end());
  }
}

}  // namespace

void build_targets(RouteBuilder& builder) {
  const auto sources = domain::targets_of(builder.source);
  for (const auto& source : sources) builder.route.targets.push_back(build_target(builder, source));
  check_duplicates(builder);
  if (builder.source.targets() && has_valid_weights(builder, sources)) set_weights(builder, sources);
  const auto is_app = [&](PortView port) {
    return builder.model[port->owner].kind == schema::BlockType::app;
  };
  const auto slots = builder.source.slots();
  if (slots && std::ranges::none_of(domain::ports_of(builder.source), is_app))
    builder.sink.report(catalog::slots_without_app, slots.span(), builder.route.label)
        .with_fix(diagnostics::removal_fix(slots.span()));
}

}  // namespace herdc::haproxy
