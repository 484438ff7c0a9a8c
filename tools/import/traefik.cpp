#include "tools/import/traefik.h"

#include <algorithm>

#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::importer {
namespace {

const Regex rule_label(R"((?i)traefik\.http\.routers\.[^.]+\.rule)");

/// Converts alternatives of the form Host(`a`) && PathPrefix(`/b`). Returns none for any other rule.
std::vector<std::string> patterns_of(const std::string& rule) {
  static const Regex supported("Host\\(`[^`]+`\\)(&&PathPrefix\\(`/[^`]*`\\))?");
  std::vector<std::string> patterns;
  for (const auto& alternative : split(replace_all(rule, " ", ""), "||")) {
    if (!supported.matches(alternative)) return {};
    const auto parts = split(alternative, "`");
    patterns.push_back(to_lower(parts[1]) + (parts.size() > 3 && parts[3] != "/" ? parts[3] : ""));
  }
  return patterns;
}

}  // namespace

bool is_traefik(const Input& service) {
  static const Regex image("(.*/)?traefik([:@].*)?");
  return image.matches(service["image"].text());
}

bool has_routes(const Input& labels) {
  return labels["traefik.enable"].text() != "false" &&
         std::ranges::any_of(labels.items(),
                             [](const Input& label) { return rule_label.matches(label.key()); });
}

std::vector<TraefikRoute> traefik_routes(const Input& labels) {
  static const Regex port_label(R"((?i)traefik\.http\.services\.[^.]+\.loadbalancer\.server\.port)");
  std::map<std::string, std::string> ports;  // by Traefik's name of the service
  for (const auto& label : labels.items()) {
    if (port_label.matches(label.key())) ports[split(label.key(), ".")[3]] = label.text();
  }
  std::vector<TraefikRoute> routes;
  for (const auto& label : labels.items()) {
    if (!rule_label.matches(label.key())) continue;
    const auto router = label.key().substr(0, label.key().rfind('.') + 1);
    auto& route = routes.emplace_back(TraefikRoute{patterns_of(label.text()), "", label.path()});
    const auto setting = [&](const std::string& name) {  // Traefik ignores the case of labels
      for (const auto& other : labels.items()) {
        if (to_lower(other.key()) == to_lower(router + name)) return other;
      }
      return labels[router + name];
    };
    if (setting("middlewares")) route.patterns.clear();
    const auto service = setting("service").text(ports.size() == 1 ? ports.begin()->first : "");
    if (ports.contains(service)) route.port = ports[service];
    if (!service.empty() && route.port.empty()) route.patterns.clear();
  }
  return routes;
}

void add_routes(Draft& draft, Block& proxy, const Name& service, const Input& labels,
                const std::map<std::string, Name>& ports) {
  labels["traefik.docker.network"].accept();
  if (!has_routes(labels)) return;
  for (const auto& route : traefik_routes(labels)) {
    const auto port = route.port.empty() && ports.size() == 1 ? ports.begin() : ports.find(route.port);
    if (route.patterns.empty() || port == ports.end()) {
      draft.lose(route.source,
                 "only a router with host and path rules, a known port and no middlewares becomes a route");
      continue;
    }
    draft.approximate(route.source, "it is a route of the proxy, over plain HTTP");
    for (const auto& pattern : route.patterns) {
      // HTTP and HTTPS often have a router each.
      const Expression target = Map{{"to", service.member("ports").member(port->second)}};
      if (std::ranges::none_of(proxy.fields,
                               [&](const Field& f) { return f.label == pattern && f.value == target; })) {
        proxy.fields.push_back({.key = "route", .label = pattern, .value = target, .source = route.source});
      }
    }
  }
}

}  // namespace herdc::importer
