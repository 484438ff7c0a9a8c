#include "tools/up/proxy.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>

#include "compiler/backend/haproxy/render.h"
#include "compiler/support/base/text.h"

namespace herdc::local {
namespace {

namespace field = schema::field;

/// Replaces the servers of `target` with containers. Returns false if its service or app is left out.
bool use_containers(Selection& selection, const Unit& proxy, const haproxy::Route& route,
                    haproxy::Target& target) {
  if (!target.port) {
    for (auto& server : target.servers) {
      const auto local = selection.localize(proxy, "servers", server.address);
      if (local == server.address) {
        selection.note("Sends requests to the real `servers`", route.label);
        continue;
      }
      server.address = local;
      server.is_container = true;
      server.follows_dns = false;
    }
    return true;
  }
  const auto* unit = selection.find(target.port->owner);
  if (unit == nullptr) return false;
  const auto prefix = target.weight ? topology::server_prefix(selection.model, target.port) : "";
  target.slots.reset();
  target.forwards = false;
  target.servers.clear();
  for (const auto& name : unit->containers) {
    target.servers.push_back(
        {prefix + name, fmt::format("{}:{}", name, unit->ports.at(target.port->key)), {route.span}, true});
  }
  target.instances = std::ssize(target.servers);
  if (target.checked) target.check_port = unit->ports.at(target.checked->key);
  for (const auto& [name, port] : unit->view.ports()) {
    if (port.host_port() && route.source.check_port().as<std::int64_t>() == *port.host_port()) {
      target.check_port = unit->ports.at(name);
    }
  }
  return true;
}

/// Replaces the targets of `route` with the local ones. Returns false if none of them runs.
bool use_local_targets(Selection& selection, const Unit& proxy, haproxy::Route& route) {
  if (route.targets.empty()) return true;  // a redirect
  for (auto& target : std::exchange(route.targets, {})) {
    // An app has one set of containers, whatever the number of its schedulers.
    const auto same = std::ranges::find_if(route.targets, [&](const haproxy::Target& other) {
      return target.port && other.port && other.port->owner == target.port->owner &&
             other.port->key == target.port->key;
    });
    if (same != route.targets.end()) {
      same->share += target.share;
    } else if (use_containers(selection, proxy, route, target)) {
      route.targets.push_back(std::move(target));
    } else {
      selection.note("Route left out for the targets that do not run", route.label);
    }
  }
  if (route.targets.empty()) return false;
  if (route.targets.front().weight) haproxy::scale_weights(route.targets);
  return true;
}

/// Adds the URLs of `route`. Browsers and curl resolve every name below `localhost` (RFC 6761), so each host
/// name gets such an alias.
void add_urls(const haproxy::Proxy& proxy, haproxy::Route& route, std::vector<Url>& urls) {
  for (auto pattern : std::vector(route.patterns)) {
    if (pattern.port != 0) {
      urls.push_back({pattern.text, pattern.port, route.http ? "http://127.0.0.1:" : "127.0.0.1:"});
      continue;
    }
    if (pattern.host == topology::any_host) {
      pattern.host = "localhost";
    } else {
      pattern.host += ".localhost";
      route.patterns.push_back(pattern);
    }
    urls.push_back({pattern.text, proxy.port,
                    fmt::format("http://{}:", replace_all(pattern.host, "*", "any")), pattern.path + "/"});
  }
}

}  // namespace

LocalProxy local_proxy(Selection& selection, const Unit& unit) {
  const auto& model = selection.model;
  DiagnosticSink reported_earlier;
  auto proxy = haproxy::build_proxy(model, selection.engines, model.id_of(unit.proxy), reported_earlier);
  for (const auto id : {field::proxy::tls, field::proxy::vip, field::proxy::proxy_protocol,
                        field::proxy::ipv6, field::proxy::marathon_credentials}) {
    if (unit.proxy->is_set(id)) {
      selection.note(fmt::format("Ignores `{}`", schema::info(id).name), proxy.name);
    }
  }
  proxy.tls.reset();
  proxy.listeners.proxy_protocol.clear();
  proxy.listeners.ipv6 = false;
  proxy.marathon_credentials.reset();
  proxy.apis.clear();

  LocalProxy result;
  std::deque<model::Value> sources;  // the routes refer to them
  for (auto& route : std::exchange(proxy.routes, {})) {
    if (!use_local_targets(selection, unit, route)) continue;
    if (std::ranges::any_of(route.targets, [](const auto& target) { return target.scheduler.valid(); })) {
      // HAProxy spreads its first checks over the interval, and run.sh waits for them.
      route.timing.interval = std::min(route.timing.interval, model::Duration{1000});
      result.app_backends.push_back(route.backend);
    }
    route.https_redirect = false;
    // Requests come from Docker's gateway, and only this machine can send them.
    auto record = *route.source;
    std::erase_if(record.fields, [](const auto& entry) { return entry.first == field::route::allow_from; });
    if (route.source.allow_from().is_set()) selection.note("Ignores `allow_from`", proxy.name);
    sources.push_back(model::make_shared_value(std::move(record), route.span));
    route.source = model::RouteView(sources.back());
    for (const auto& secret : {route.users, route.ca}) {
      if (secret) result.secrets.insert(secret->text);
    }
    add_urls(proxy, route, result.urls);
    proxy.routes.push_back(std::move(route));
  }
  if (auto& stats = proxy.listeners.stats) {
    stats->allowed = {{"0.0.0.0/0", stats->port.span}};
    selection.note("Ignores `allow_from`", proxy.name);
    result.urls.push_back({"stats", stats->port.value, "http://127.0.0.1:", "/"});
  }
  for (const auto secret : unit.proxy.haproxy().secrets()) result.secrets.insert(model[*secret].name);
  result.files[proxy.name + ".cfg"] = haproxy::render_config(proxy).finish("", "", false).bytes;
  result.files[proxy.name + ".map"] = haproxy::render_route_map(proxy).finish("", "", false).bytes;
  result.files[proxy.name + ".routes"] = haproxy::render_route_table(proxy).finish("", "", false).bytes;
  return result;
}

}  // namespace herdc::local
