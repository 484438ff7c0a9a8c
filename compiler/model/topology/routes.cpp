#include "compiler/model/topology/routes.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/model/tables.h"
#include "compiler/support/base/decimal.h"
#include "compiler/support/base/text.h"

namespace herdc::topology {

RoutePattern parse_pattern(const std::string& text, Span span) {
  RoutePattern pattern{text, span};
  if (text.starts_with(':')) {
    pattern.port = parse_integer(text.substr(1)).value_or(0);
    return pattern;
  }
  pattern.host = text.substr(0, text.find('/'));
  pattern.path = text.substr(pattern.host.size());
  return pattern;
}

std::vector<RoutePattern> patterns_of(const std::string& label, model::RouteView route) {
  std::vector<RoutePattern> patterns{parse_pattern(label, route.key_span())};
  for (const auto alias : route.aliases()) patterns.push_back(parse_pattern(*alias, alias.span()));
  return patterns;
}

std::map<std::string, Span> host_names(model::ProxyView proxy) {
  std::map<std::string, Span> names;
  for (const auto& [label, route] : proxy.route()) {
    for (const auto& pattern : patterns_of(label, route)) {
      if (!pattern.host.empty() && pattern.host != any_host) names.emplace(pattern.host, pattern.span);
    }
  }
  return names;
}

// HAProxy allows letters, digits and `-_.:` in a name. Host names contain no `_` or `:`, and paths no `//`.
std::string backend_name(const std::string& label) {
  if (label.starts_with(':')) return "port" + label;
  const auto name = replace_all(replace_all(replace_all(label, "*", "_"), "~", "_::7e"), "@", "_::40");
  return label.find('/') == std::string::npos ? name : "path:" + replace_all(name, "/", ":");
}

std::vector<RouteTarget> targets_of(model::RouteView route) {
  std::vector<RouteTarget> targets;
  if (route.to() || route.servers()) targets.push_back({route.to(), route.servers(), {}, route.span()});
  for (const auto target : route.targets()) {
    targets.push_back({target.to(), target.servers(), target.weight(), target.span(), target.on()});
  }
  return targets;
}

std::vector<model::PortView> ports_of(model::RouteView route) {
  std::vector<model::PortView> ports;
  for (const auto& target : targets_of(route)) {
    if (target.port) ports.push_back(target.port);
  }
  return ports;
}

std::vector<model::Typed<std::string>> servers_of(model::RouteView route) {
  std::vector<model::Typed<std::string>> servers;
  for (const auto& target : targets_of(route)) {
    for (const auto server : target.servers) servers.push_back(server);
  }
  return servers;
}

std::string server_prefix(const model::Model& model, model::PortView port) {
  return fmt::format("{}.{}:", model[port->owner].name, port->key);
}

std::vector<model::PortView> replica_ports(const model::Model& model, model::PortView port) {
  std::vector ports = {port};
  for (const auto replica : model::replicas_of(model, port->owner)) {
    ports.push_back(model::ServiceView(model[replica]).ports()[port->key]);
  }
  return ports;
}

bool is_http(const std::string& label, model::RouteView route) {
  if (std::ranges::any_of(patterns_of(label, route), [](const auto& pattern) { return pattern.port == 0; })) {
    return true;
  }
  if (route.mode()) return route.mode() == "http";
  return std::ranges::all_of(targets_of(route), [](const RouteTarget& target) {
    return target.port.speaks() == "http" || target.port.speaks() == "h2c";
  });
}

}  // namespace herdc::topology
