// Renders the facts about a proxy's routes for the scripts, so that none has to parse its configuration.
// runtime/proxy/route_table.sh and stdlib/haproxy read them.
//
// A row is "KIND KEY FIELD=VALUE...". No word contains a space, a list has commas, a Boolean is `yes`, and a
// field that is empty or false is left out.
//
//   route BACKEND             A route, or a backend in the raw `sections`
//     label                   its name in the source
//     selects_role            it has `only`, so its other servers are down by design
//     starts_down             a new server receives no requests before its first check
//     sticky                  a cookie keeps each client on one server
//     reproducible            sending the `check` gives the same result as HAProxy's own check
//     interval                the longest time between two checks, in seconds
//     drain                   `timeouts.drain`, in seconds
//   pattern PATTERN           A label or an alias
//     backend, targets        its route, and the services and apps behind that
//   check BACKEND             Without this row or its `path`, a check only opens a connection.
//     path, host, status      the request, and the statuses of a healthy server
//     other                   a digest of the parts that a script cannot send or verify
//   server BACKEND/NAME
//     address, check_port     ADDRESS:PORT, and the port of the check if that is another one
//     scheme                  of the check: https or h2c; the default is http
//     host, private           the machine on which it runs, or `yes` for that of the proxy
//     follows_dns             ADDRESS is a DNS name, which the proxy resolves while it runs
//     service                 the name of its service, if the route has several
//     weight, tls             as in the configuration
//     options                 the words that another server needs to make the same connections
//   slots BACKEND/PREFIX      The servers PREFIX1, PREFIX2 and so on, for the tasks of an app
//     count, check_port, weight, tls
//   address :PORT             A listener that clients use as the address of an app
//   users NAME                A secret with a list of users

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/haproxy/raw_effects.h"
#include "compiler/backend/haproxy/sections.h"
#include "compiler/images/contexts.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/text.h"

namespace herdc::haproxy {
namespace {

using artifact::Lines;

/// The `inter` of a server that sets none. Source: HAProxy's configuration manual, section 5.2.
constexpr model::Duration default_check_interval{2000};

/// A row of the table.
class TableRow {
 public:
  TableRow(std::string_view kind, const std::string& key) : text_(fmt::format("{} {}", kind, key)) {}

  void text(std::string_view field, const std::string& value) {
    if (!value.empty()) text_ += fmt::format(" {}={}", field, value);
  }
  void number(std::string_view field, std::optional<std::int64_t> value) {
    if (value) text(field, std::to_string(*value));
  }
  void flag(std::string_view field, bool value) { text(field, value ? "yes" : ""); }
  const std::string& line() const { return text_; }

 private:
  std::string text_;
};

std::int64_t seconds_rounded_up(model::Duration time) {
  return (time.milliseconds + 999) / 1000;
}

/// Returns whether the row `check` can have the request of a route's HTTP check.
bool has_sendable_request(const Proxy& proxy, const Route& route) {
  const auto is_graphic = [](char c) { return c > ' ' && c <= '~'; };
  return route.check.path && !check_logs_in(proxy, route) &&
         std::ranges::all_of(check_host(route).text, is_graphic);
}

/// Returns whether one check by a script may replace HAProxy's, which no setting may make stricter.
bool is_check_reproducible(const Proxy& proxy, const Route& route, const RawEffects& raw) {
  const auto has_other_protocol = [](const Target& target) {
    return target.tls || target.check_tls || target.http2 || target.check_http2;
  };
  if (raw.changes_check || route.timing.rise > 1) return false;
  if (std::ranges::any_of(route.targets, has_other_protocol)) return false;
  if (!route.check.expected.empty() || route.check.redirects_to_itself) return false;
  return !route.check.path || has_sendable_request(proxy, route);
}

void add_route_row(Lines& lines, const Proxy& proxy, const Route& route, const RawEffects& raw) {
  const auto source = route.source;
  const auto interval =
      std::max({default_check_interval, route.timing.interval, route.timing.retry, raw.longest_interval});
  TableRow row("route", route.backend);
  row.text("label", route.label);
  row.flag("selects_role", bool(source.only()));
  row.flag("starts_down", route.leader);
  row.flag("sticky", source.sticky().is_true() || raw.sets_cookie);
  row.flag("reproducible", is_check_reproducible(proxy, route, raw));
  row.number("interval", seconds_rounded_up(interval));
  const auto drain = source.timeouts().drain();
  if (drain) row.number("drain", seconds_rounded_up(*drain));

  lines.add(row.line(), {route.span, source.interval().span(), source.retry().span(), drain.span()});
}

void add_pattern_rows(Lines& lines, const Route& route) {
  std::vector<std::string> names;
  for (const auto& target : route.targets) {
    if (target.port) names.push_back(target.owner);
  }
  for (const auto& pattern : route.patterns) {
    TableRow row("pattern", pattern.text);
    row.text("backend", route.backend);
    row.text("targets", join(names, ","));
    lines.add(row.line(), {pattern.span, route.span});
  }
}

void add_check_row(Lines& lines, const Proxy& proxy, const Route& route, const RawEffects& raw) {
  const auto& check = route.check;
  if (!check.path && raw.check_rules.empty()) return;
  const auto host = check_host(route).text;
  const auto status = route.source.check_status().text().value_or(check.status);
  auto other = check.expected + raw.check_rules;

  TableRow row("check", route.backend);
  if (has_sendable_request(proxy, route)) {
    row.text("path", *check.path);
    row.text("host", host);
    row.text("status", status);
  } else if (check.path) {
    other += join({*check.path, host, status}, " ");
  }
  if (!other.empty()) row.text("other", sha256(other).substr(0, 8));
  lines.add(row.line(), {route.span, check.span, check_host(route).span, route.source.check_status().span()});
}

/// Adds the rows of a target's fixed servers. `route` is null if raw lines define them.
void add_server_rows(Lines& lines, const std::string& backend, const Target& target, const Route* route) {
  const auto* scheme = target.check_tls ? "https" : target.check_http2 ? "h2c" : "";
  for (const auto& server : target.servers) {
    TableRow row("server", backend + "/" + server.name);
    row.text("address", server.address);
    row.number("check_port", target.check_port);
    row.text("scheme", scheme);
    row.text("host", server.host);
    row.flag("private", server.is_container);
    row.flag("follows_dns", server.follows_dns);
    row.text("service", server.service);
    row.number("weight", target.weight);
    row.flag("tls", target.tls);
    if (route != nullptr) {
      row.text("options", replace_all(trim(connection_options(*route, target, server)), " ", ","));
    }
    auto origins = server_origins(target, server);
    if (route != nullptr) origins.push_back(route->span);
    lines.add(row.line(), origins);
  }
}

void add_slots_row(Lines& lines, const Route& route, const Target& target) {
  if (!target.slots) return;
  TableRow row("slots", route.backend + "/" + target.slots->prefix);
  row.number("count", target.slots->count);
  row.number("check_port", check_port_option(target));
  row.number("weight", target.weight);
  row.flag("tls", target.tls);
  lines.add(row.line(), {route.span, target.port.span(), target.slots->span, target.check_port_span});
}

void add_route_rows(Lines& all, const Proxy& proxy, const Route& route) {
  if (!route.valid) return;
  const auto raw = effects_of(proxy, route.raw_lines);
  Lines lines(route.span);
  lines.add("");
  add_route_row(lines, proxy, route, raw);
  add_pattern_rows(lines, route);
  add_check_row(lines, proxy, route, raw);
  for (const auto& target : raw.servers) add_server_rows(lines, route.backend, target, nullptr);
  for (const auto& target : route.targets) {
    add_server_rows(lines, route.backend, target, &route);
    add_slots_row(lines, route, target);
  }
  all.append(lines);
}

void add_raw_backend_rows(Lines& all, const Proxy& proxy, const RawBackend& backend) {
  const auto raw = effects_of(proxy, backend.lines);
  Lines lines(backend.name.span);
  lines.add("");
  TableRow row("route", backend.name.text);
  row.text("label", backend.name.text);
  row.flag("sticky", raw.sets_cookie);
  row.number("interval", seconds_rounded_up(std::max(default_check_interval, raw.longest_interval)));
  lines.add(row.line());
  for (const auto& target : raw.servers) add_server_rows(lines, backend.name.text, target, nullptr);
  all.append(lines);
}

/// Returns the span of the label or alias `text`, which is unknown if no route has it.
Span span_of_pattern(const Proxy& proxy, const std::string& text) {
  for (const auto& route : proxy.routes) {
    const auto found = std::ranges::find(route.patterns, text, &topology::RoutePattern::text);
    if (found != route.patterns.end()) return found->span;
  }
  return {};
}

void add_user_rows(Lines& lines, const Proxy& proxy) {
  std::map<std::string, Span> lists;
  for (const auto& route : proxy.routes) {
    if (route.users) lists.emplace(route.users->text, route.users->span);
  }
  for (const auto& [name, span] : raw_user_lists(proxy)) lists.emplace(name, span);
  for (const auto& [name, span] : lists) lines.add("users " + name, span);
}

}  // namespace

Lines render_route_table(const Proxy& proxy, const backend::AppListeners& app_listeners) {
  Lines lines(proxy.span);
  lines.add(image::banner).add("#");
  lines.add(
      fmt::format("# Routes of proxy {} in cluster {}, for herdc's scripts. A row is KIND KEY FIELD=VALUE...",
                  proxy.name, proxy.cluster));
  add_user_rows(lines, proxy);
  for (const auto& [pattern, uses] : app_listeners) {
    lines.add("address " + pattern, span_of_pattern(proxy, pattern));
  }
  for (const auto& route : proxy.routes) add_route_rows(lines, proxy, route);
  for (const auto& backend : raw_backends(proxy)) add_raw_backend_rows(lines, proxy, backend);
  return lines;
}

}  // namespace herdc::haproxy
