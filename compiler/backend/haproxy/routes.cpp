// Builds the routes of a proxy: patterns, access control and health checks.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>
#include <map>

#include "compiler/backend/haproxy/raw_lines.h"
#include "compiler/backend/haproxy/route_builder.h"
#include "compiler/model/environment.h"
#include "compiler/model/topology/engines/marathons.h"
#include "compiler/support/base/text.h"

namespace herdc::haproxy {
namespace {

/// Returns the service or app of the first target that has one; absent if there are only `servers`.
model::Workload target_of(const RouteBuilder& builder) {
  const auto ports = topology::ports_of(builder.source);
  return ports.empty() ? model::Workload() : model::as<model::Workload>(builder.model[ports.front()->owner]);
}

/// Checks that exactly one of the `fields` of a route or of one of its `targets` is set.
bool has_one_of(const RouteBuilder& builder, Span span, std::vector<model::View> fields) {
  std::erase_if(fields, [](const model::View& field) { return !field.exists(); });
  if (fields.size() == 1) return true;
  auto& error = builder.sink.report(catalog::route_target, span, builder.route.label,
                                    fields.empty() ? "no target" : "two targets");
  if (!fields.empty()) {
    error.with_note(fields[0].span(), "first target")
        .with_note(fields[1].span(), "second target")
        .with_hint("if two routes have the same `host`, change one of them");
  }
  error.with_hint("set either `to` (a port of a service or an app) or `servers` (a list of addresses)");
  return false;
}

bool has_one_destination(const RouteBuilder& builder) {
  const auto source = builder.source;
  if (!has_one_of(builder, source.span(),
                  {source.to(), source.servers(), source.targets(), source.redirect()})) {
    return false;
  }
  if (source.targets() && source.targets().empty()) {
    builder.sink.report(catalog::empty_proxy_list, source.targets().span(), "targets")
        .with_hint("add a target, or remove the route");
    return false;
  }
  return std::ranges::all_of(source.targets(), [&](auto target) {
    return has_one_of(builder, target.span(), {target.to(), target.servers()});
  });
}

/// Ports that are taken not to speak HTTP unless they have `speaks`.
constexpr auto well_known_ports =
    std::to_array<std::pair<std::int64_t, std::string_view>>({{22, "SSH"},
                                                              {25, "SMTP"},
                                                              {2181, "ZooKeeper"},
                                                              {3306, "MySQL"},
                                                              {5432, "PostgreSQL"},
                                                              {5672, "AMQP"},
                                                              {6379, "Redis"},
                                                              {11211, "Memcached"},
                                                              {27017, "MongoDB"}});

/// Checks that the route can forward its protocol to `port`.
bool has_matching_protocol(const RouteBuilder& builder, model::PortView port) {
  if (port.protocol() == "udp") {
    builder.sink.report(catalog::route_to_udp, port.span(), builder.route.label, port->key)
        .with_note(port.protocol().span(), "the protocol is set here");
    return false;
  }
  const auto known =
      std::ranges::find_if(well_known_ports, [&](auto row) { return port.listen() == row.first; });
  if (!builder.route.http || (port.speaks() ? port.speaks() != "tcp" : known == well_known_ports.end())) {
    return true;
  }
  auto& error = builder.sink.report(catalog::http_route_to_tcp, port.span(), builder.route.label, port->key);
  error.with_hint(
      fmt::format("forward TCP connections from a port of the proxy: `route \":{}\" {{ to = … }}`",
                  port.service().value_or(port.listen().value_or(10000))));
  if (port.speaks()) {
    error.with_note(port.speaks().span(), "the protocol is set here");
  } else {
    error.with_note(port.listen().span(), fmt::format("this is the port of {}", known->second))
        .with_hint("if it does speak HTTP, add `speaks = \"http\"` to the port");
  }
  return false;
}

void build_access(RouteBuilder& builder) {
  auto& route = builder.route;
  const auto networks = builder.source.allow_from();
  if (networks && networks.empty()) {
    builder.sink.report(catalog::empty_proxy_list, networks.span(), "allow_from")
        .with_hint("list the allowed networks; without `allow_from`, the route is open to all clients");
  }
  const auto& tls = builder.proxy.tls;
  route.https_redirect = tls && route.has_host() && builder.source.https_redirect().value_or(tls->redirect);
  if (const auto ca = builder.source.backend_tls().ca()) {
    route.ca = SpannedString{builder.model[*ca].name, ca.span()};
  }
  const auto secret = builder.source.auth();
  if (secret && route.http) route.users = SpannedString{builder.model[*secret].name, secret.span()};

  const auto requires_login = [&](auto port) { return topology::requires_login(builder.model, port); };
  const bool is_public = !networks || topology::is_open_to_the_public(networks);
  const bool relies_on_login =
      is_public && std::ranges::any_of(topology::ports_of(builder.source), requires_login);
  if ((route.users || relies_on_login) && (!route.https_redirect || route.has_port())) {
    // A load balancer in front of the proxy may end TLS.
    const bool is_behind_another =
        !builder.proxy.trusted_proxies.empty() || !builder.proxy.listeners.proxy_protocol.empty();
    builder.sink.report(catalog::password_unencrypted, secret ? secret.span() : route.span, route.label)
        .as_harm(is_public && !is_behind_another)
        .with_hint(route.has_port() ? "a port of a route has no TLS; use only host names"
                   : tls && builder.source.https_redirect().exists()
                       ? "remove `https_redirect = false`"
                       : "configure `tls` with `redirect = true` in the proxy")
        .with_hint(is_behind_another || route.has_port()
                       ? ""
                       : "if a load balancer ends TLS, list it in the proxy's `trusted_proxies`");
  }
}

namespace field = schema::field;

// Mesos serves this path up to 1.7 (MESOS-4509), and /master/state since 0.25.
constexpr std::string_view old_state_path = "/master/state.json";
constexpr std::string_view oldest_state_path = "/state.json";
constexpr Version state_path_changed{0, 25};
constexpr Version old_state_path_removed{1, 8};
// Only the state of the elected master contains this key.
constexpr std::string_view leader_marker = "elected_time";

/// The health endpoint for each value of `provides`.
struct DefaultCheck {
  std::string_view role;
  std::string_view path;
  std::string_view status = "200";
};
// With a password, every path of Marathon and Chronos needs a login, and the proxy's is outdated during a
// rotation.
constexpr std::array default_checks = {
    DefaultCheck{"mesos-master", "/master/health"},
    DefaultCheck{"marathon", "/v2/leader", "200,401"},  // /ping responds even while the API hangs
    DefaultCheck{"chronos", "/ping", "200,401"},
};

HealthCheck default_check(model::Workload target, Span span) {
  for (const auto& row : default_checks) {
    if (target.provides() == row.role) {
      return {.path = std::string(row.path), .expected = "", .span = span, .status = std::string(row.status)};
    }
  }
  return {std::nullopt, "", span};
}

void check_state_path(const RouteBuilder& builder) {
  const auto path = builder.source.check();
  const bool is_master = builder.route.leader || target_of(builder).provides() == "mesos-master";
  if (!is_master || (path != old_state_path && path != oldest_state_path)) return;
  if (target_version(builder.model, field::targets::mesos) < old_state_path_removed) return;
  builder.sink.report(catalog::state_path_removed, path.span(), *path)
      .with_hint("remove `check` to use the right path for `targets.mesos`")
      .with_fix(diagnostics::removal_fix(path.span()));
}

/// Returns the path for which only the instances of `target` with the role in `only` answer. Reports an error
/// if there is none.
model::Typed<std::string> role_path(const RouteBuilder& builder, model::Workload target) {
  const auto only = builder.source.only();
  const auto check = model::as<model::ServiceView>(*target).leader_check();
  const auto path = only == "leader" ? check.path() : check.follower_path();
  if (path) return path;
  const auto field = only == "leader" ? "path" : "follower_path";
  builder.sink.report(catalog::leader_not_supported, only.span(), *only, target->name, field)
      .with_hint(
          target.provides() && only == "leader"
              ? "remove `only`: Marathon and Chronos forward requests to their leader"
              : fmt::format(
                    "a proxy cannot run a command in the container; set `leader_check {{ {} = … }}` to "
                    "a URL path that returns 200 only in this role",
                    field))
      .with_fix(diagnostics::removal_fix(only.span()));
  return {};
}

/// Returns whether the state of the masters needs a login, or will in a later deployment. The proxy's check
/// has to change before that.
bool may_require_login(model::Workload masters) {
  return masters && model::env_value(*masters, "MESOS_AUTHENTICATE_HTTP_READONLY") != nullptr;
}

void select_role(RouteBuilder& builder) {
  const auto span = builder.source.only().span();
  const bool is_leader = builder.source.only() == "leader";
  for (const auto port : topology::ports_of(builder.source)) {
    const auto target = model::as<model::Workload>(builder.model[port->owner]);
    if (target.provides() == "mesos-master" && is_leader) continue;
    if (const auto path = role_path(builder, target)) builder.route.check = {*path, "", path.span()};
    return;
  }
  if (!is_leader) {
    builder.sink
        .report(catalog::invalid_route_field, span, "only", builder.route.label,
                "`servers` have no `leader_check`")
        .with_hint("select them with `check` instead");
    return;
  }
  const bool is_old = target_version(builder.model, field::targets::mesos) < state_path_changed;
  builder.route.leader = true;
  if (may_require_login(target_of(builder))) {
    if (const auto path = builder.source.check()) {
      builder.sink
          .report(catalog::invalid_route_field, path.span(), "check", builder.route.label,
                  "the masters have logins, so their state cannot show the leader")
          .with_fix(diagnostics::removal_fix(path.span()));
    }
    builder.route.check = {.path = "/master/redirect",
                           .expected = "",
                           .span = span,
                           .status = "307",
                           .redirects_to_itself = true};
    return;
  }
  builder.route.check = {is_old ? std::string(old_state_path) : "/master/state", std::string(leader_marker),
                         span};
}

// HAProxy stores `fall + rise - 1` in an int; this limit is far below an overflow.
constexpr std::int64_t max_checks = 1000;

void build_check(RouteBuilder& builder) {
  builder.route.check = default_check(target_of(builder), builder.source.span());
  builder.route.check.is_marathon =
      std::ranges::all_of(topology::targets_of(builder.source), [&](const auto& target) {
        return target.port &&
               model::as<model::Workload>(builder.model[target.port->owner]).provides() == "marathon";
      });
  if (builder.source.only()) select_role(builder);
  check_state_path(builder);
  const auto path = builder.source.check();
  if (!path) return;
  builder.route.check.path = *path;
  builder.route.check.status = HealthCheck().status;
  builder.route.check.span = path.span();
  if (!builder.route.leader) builder.route.check.expected.clear();
}

void build_timing(RouteBuilder& builder) {
  const auto interval = builder.source.interval(), retry = builder.source.retry();
  const auto fall = builder.source.fall(), rise = builder.source.rise();
  builder.route.timing = {
      *interval, *retry, *fall, *rise, {interval.span(), retry.span(), fall.span(), rise.span()}};
  check_duration(builder, interval, "interval");
  check_duration(builder, retry, "retry");
  check_range(builder, fall.span(), "fall", *fall, max_checks);
  check_range(builder, rise.span(), "rise", *rise, max_checks);
}

void build_route(RouteBuilder builder) {
  builder.route.http = topology::is_http(builder.route.label, builder.source);
  if (!has_one_destination(builder)) return;
  for (const auto port : topology::ports_of(builder.source)) {
    if (!has_matching_protocol(builder, port)) return;
  }
  build_access(builder);
  build_check(builder);
  build_timing(builder);
  build_targets(builder);
  check_options(builder);
}

/// Reports patterns that are used twice. Letter case does not count, because some servers ignore it in paths.
void check_patterns(const Proxy& proxy, DiagnosticSink& sink) {
  std::map<std::string, std::pair<const Route*, Span>> first_uses;
  for (const auto& route : proxy.routes) {
    for (const auto& pattern : route.patterns) {
      const auto [first, is_new] = first_uses.try_emplace(to_lower(pattern.text), &route, pattern.span);
      if (!is_new) {
        sink.report(catalog::duplicate_route_pattern, pattern.span, pattern.text, first->second.first->label)
            .with_note(first->second.second, "first used here")
            .with_hint("remove one of them; to split the traffic, list both destinations in `targets`");
      }
    }
  }
}

}  // namespace

const topology::RoutePattern* Route::exact_host() const {
  const auto found = std::ranges::find_if(patterns, &topology::RoutePattern::is_exact);
  return found == patterns.end() ? nullptr : &*found;
}

bool Route::has_host() const {
  return std::ranges::any_of(patterns, [](const auto& pattern) { return pattern.port == 0; });
}

bool Route::has_port() const {
  return std::ranges::any_of(patterns, [](const auto& pattern) { return pattern.port != 0; });
}

void check_range(const RouteBuilder& builder, Span span, std::string_view name, std::int64_t number,
                 std::int64_t max, std::string_view unit) {
  if (number >= 1 && number <= max) return;
  builder.sink
      .report(catalog::platform_limit, span, name, fmt::format("{}{}", number, unit), "HAProxy",
              fmt::format("1{} to {}{}", unit, max, unit))
      .with_fix(diagnostics::removal_fix(span));
}

void check_duration(const RouteBuilder& builder, model::Typed<model::Duration> time, std::string_view name) {
  if (time) {
    check_range(builder, time.span(), name, time->milliseconds, std::numeric_limits<std::int32_t>::max(),
                "ms");
  }
}

void build_routes(const model::Model& model, const backend::Engines& engines, model::ProxyView declaration,
                  Proxy& proxy, DiagnosticSink& sink) {
  for (const auto& [label, source] : declaration.route()) {
    auto& route = proxy.routes.emplace_back();
    route.source = source;
    route.label = label;
    route.backend = topology::backend_name(label);
    route.span = source.span();
    route.patterns = topology::patterns_of(label, source);
    route.raw_lines = build_raw_lines(declaration, source.haproxy(), sink);
    build_route({model, engines, source, route, proxy, sink});
  }
  check_patterns(proxy, sink);
  check_bypasses(model, proxy, declaration.service_ports(), sink);
}

}  // namespace herdc::haproxy
