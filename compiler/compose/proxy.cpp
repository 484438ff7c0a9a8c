#include "compiler/compose/proxy.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>

#include "compiler/backend/haproxy/render.h"
#include "compiler/base/text.h"

namespace herdc::compose {
namespace {

namespace field = schema::field;

/// Replaces the servers of `target` with containers. Returns false if its service or app is left out.
bool use_containers(Selection& selection, const Unit& proxy, const haproxy::Route& route,
                    const domain::RouteTarget& source, haproxy::Target& target) {
  if (!source.port) {
    for (auto& server : target.servers) {
      server.address = selection.localize(proxy, "servers", server.address);
      server.is_container = server.address != server.name;
      if (!server.is_container) selection.note("Sends requests to the real `servers`", route.label);
    }
    return true;
  }
  const auto* unit = selection.find(source.port->owner);
  if (unit == nullptr) return false;
  const auto prefix = source.weight ? domain::server_prefix(selection.model, source.port) : "";
  target.slots.reset();
  target.servers.clear();
  for (const auto& name : unit->containers)
    target.servers.push_back(
        {prefix + name, fmt::format("{}:{}", name, unit->port(source.port->key)), {route.span}, true});
  const auto check_port = route.source.check_port();
  for (const auto& [name, port] : unit->view.ports())
    if (check_port.as_string() == name ||
        (port.host_port() && check_port.as<std::int64_t>() == *port.host_port()))
      target.check_port = unit->port(name);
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
    if (pattern.host == domain::any_host) {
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
  auto proxy = haproxy::build_proxy(model, model.id_of(unit.proxy), reported_earlier);
  for (const auto id : {field::proxy::tls, field::proxy::vip, field::proxy::proxy_protocol,
                        field::proxy::ipv6, field::proxy::marathon_credentials})
    if (unit.proxy->is_set(id))
      selection.note(fmt::format("Ignores `{}`", schema::info(id).name), proxy.name);
  proxy.tls.reset();
  proxy.listeners.proxy_protocol.clear();
  proxy.listeners.ipv6 = false;
  proxy.marathon_credentials.reset();
  proxy.marathons.clear();

  LocalProxy result;
  std::deque<model::Value> sources;  // the routes refer to them
  for (auto& route : std::exchange(proxy.routes, {})) {
    const auto targets = domain::targets_of(route.source);
    auto built = std::exchange(route.targets, {});
    for (std::size_t i = 0; i < built.size(); ++i)
      if (use_containers(selection, unit, route, targets[i], built[i])) route.targets.push_back(built[i]);
    if (route.targets.size() < built.size())
      selection.note("Route left out for the targets that do not run", route.label);
    if (route.targets.empty() && !built.empty()) continue;
    route.https_redirect = false;
    // Requests come from Docker's gateway, and only this machine can send them.
    auto record = *route.source;
    if (std::erase_if(record.fields,
                      [](const auto& entry) { return entry.first == field::route::allow_from; }))
      selection.note("Ignores `allow_from`", proxy.name);
    sources.push_back(model::make_shared_value(std::move(record), route.span));
    route.source = model::RouteView(sources.back());
    for (const auto& secret : {route.users, route.ca})
      if (secret) result.secrets.insert(secret->text);
    add_urls(proxy, route, result.urls);
    proxy.routes.push_back(std::move(route));
  }
  if (auto& stats = proxy.listeners.stats) {
    stats->allowed = {{"0.0.0.0/0", stats->span}};
    selection.note("Ignores `allow_from`", proxy.name);
    result.urls.push_back({"stats", stats->port.value, "http://127.0.0.1:", "/"});
  }
  for (const auto secret : unit.proxy.haproxy().secrets()) result.secrets.insert(model[*secret].name);
  result.files[proxy.name + ".cfg"] = haproxy::render_config(proxy).finish("", "", false).bytes;
  result.files[proxy.name + ".map"] = haproxy::render_route_map(proxy).finish("", "", false).bytes;
  return result;
}

}  // namespace herdc::compose
