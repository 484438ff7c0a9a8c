// Replaces marathon-lb: listens on the service ports of apps, and reports the labels that would configure it.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "compiler/backend/haproxy/backend.h"
#include "compiler/backend/haproxy/route_builder.h"
#include "compiler/support/base/text.h"

namespace herdc::haproxy {
namespace {

using model::Model;
using model::Value;
namespace field = schema::field;

/// Returns the TCP ports of `app` that have a service port.
std::vector<model::PortView> service_ports_of(model::AppView app) {
  std::vector<model::PortView> ports;
  for (const auto& [name, port] : app.ports()) {
    if (port.service() && port.protocol() != "udp") ports.push_back(port);
  }
  return ports;
}

std::vector<model::AppView> selected_apps(const Model& model, model::ServicePortsView selection) {
  if (!selection.apps()) return model::all<model::AppView>(model);
  std::vector<model::AppView> apps;
  for (const auto app : selection.apps()) apps.emplace_back(model[*app]);
  return apps;
}

/// Returns a route to `port`, with the defaults of blocks.def.
Value route_to(model::PortView port, model::ServicePortsView selection, model::DeclId proxy,
               std::string label, Span span) {
  model::Record route{schema::BlockType::route,
                      {{field::route::to, Value{port.raw()->data, span}},
                       {field::route::interval, Value{model::Duration{10'000}, span}},
                       {field::route::retry, Value{model::Duration{1000}, span}},
                       {field::route::fall, Value{std::int64_t{1}, span}},
                       {field::route::rise, Value{std::int64_t{1}, span}}},
                      proxy,
                      std::move(label)};
  if (const auto networks = selection.allow_from()) {
    route.fields.emplace_back(field::route::allow_from, *networks.raw());
  }
  return model::make_shared_value(std::move(route), span);
}

/// A label of marathon-lb without `HAPROXY_` and the port index, and its replacement.
struct Label {
  std::string_view name;
  std::string_view hint;
};
// Source: Longhelp.md of mesosphere/marathon-lb at 9e669ec. The other labels override its templates.
constexpr std::array labels = {
    Label{"AUTH", "set `auth` in the route"},
    Label{"BACKEND_HEALTHCHECK_PORT_INDEX", "set `check_port` in the route"},
    Label{"BACKEND_HSTS_OPTIONS", "set `hsts` in the route"},
    Label{"BACKEND_HTTP_HEALTHCHECK_OPTIONS", "set `check` and `check_status` in the route"},
    Label{"BACKEND_NETWORK_ALLOWED_ACL", "set `allow_from` in the route"},
    Label{"BACKEND_STICKY_OPTIONS", "set `sticky = true` in the route"},
    Label{"BACKEND_WEIGHT", "remove it: the route with the longest path takes precedence"},
    Label{"BALANCE", "set `balance` in the route"},
    Label{"BIND_ADDR", "restrict the clients with `allow_from` in the route"},
    Label{"DEPLOYMENT_", "list both versions in the `targets` of a route, each with a `weight`"},
    Label{"ENABLED", "list the apps to serve in the proxy's `service_ports`"},
    Label{"GROUP", "list the app in the proxy's `service_ports`, or add a `route` to it"},
    Label{"HTTP_BACKEND_PROXYPASS_PATH", "set `strip_prefix` in the route"},
    Label{"HTTP_BACKEND_REDIR", "set `redirect_root` in the route"},
    Label{"HTTP_BACKEND_REVPROXY_PATH", "set `location_prefix` in the route"},
    Label{"MODE", "set `speaks` in the port, or `mode` in the route"},
    Label{"PATH", "add the path to the label of the route: `route \"example.com/api\" { to = … }`"},
    Label{"PORT", "set `service` in the port, or add `route \":PORT\" { to = … }` to the proxy"},
    Label{"REDIRECT_TO_HTTPS", "set `https_redirect` in the route; it is the default if the proxy has `tls`"},
    Label{"SSL_CERT", "add the certificate to the proxy's `tls.certificates`"},
    Label{"STICKY", "set `sticky = true` in the route"},
    Label{"USE_HSTS", "set `hsts` in the route"},
    Label{"VHOST", "add `route \"example.com\" { to = … }` to the proxy, with further names in `aliases`"},
};

std::string_view replacement_for(std::string_view name) {
  if (const auto end = name.find_first_not_of("0123456789");
      end != std::string_view::npos && name[end] == '_') {
    name.remove_prefix(end + 1);
  }
  for (const auto& label : labels) {
    if (label.name.ends_with('_') ? name.starts_with(label.name) : name == label.name) return label.hint;
  }
  return "use the fields of a `route`, or raw lines in its `haproxy`";
}

/// Returns whether `route` admits clients that the label `name`, without `HAPROXY_`, keeps out in
/// marathon-lb.
bool ignores_restriction(model::RouteView route, model::AppView app, std::string_view name) {
  const auto parts = split(name, "_");
  const auto index = parse_integer(parts.front());
  const auto ports = app.ports().in_written_order();
  if (!index || *index < 0 || *index >= std::ssize(ports)) return false;
  const auto own = ports[static_cast<std::size_t>(*index)].second;
  const auto is_own = [&](model::PortView port) {
    return port->owner == own->owner && port->key == own->key;
  };
  if (std::ranges::none_of(topology::ports_of(route), is_own)) return false;
  const auto option = name.substr(std::min(parts.front().size() + 1, name.size()));
  if (option == "AUTH") return !route.auth();
  return option == "BACKEND_NETWORK_ALLOWED_ACL" && !route.allow_from();
}

bool drops_restriction(const Model& model, model::AppView app, std::string_view name) {
  return std::ranges::any_of(model::all<model::ProxyView>(model), [&](model::ProxyView proxy) {
    return std::ranges::any_of(
        proxy.route(), [&](const auto& route) { return ignores_restriction(route.second, app, name); });
  });
}

}  // namespace

void add_service_port_routes(Model& model, model::DeclId id, ProvenanceGraph* provenance) {
  const model::ProxyView proxy(model[id]);
  const auto selection = proxy.service_ports();
  if (!selection) return;
  auto routes = proxy.route().items();
  std::set<std::int64_t> taken;
  for (const auto& [label, route] : proxy.route()) {
    for (const auto& pattern : topology::patterns_of(label, route)) taken.insert(pattern.port);
  }
  const auto derive = [&](Span span, Span input) {
    return provenance == nullptr ? span : provenance->derive(span, std::array{input});
  };
  auto routes_span = proxy.route() ? derive(proxy.route().span(), selection.span()) : selection.span();
  for (const auto app : selected_apps(model, selection)) {
    for (const auto port : service_ports_of(app)) {
      if (!taken.insert(*port.service()).second) continue;
      const auto label = fmt::format(":{}", *port.service());
      const auto span = derive(derive(selection.span(), port.service().span()), selection.apps().span());
      routes[label] = route_to(port, selection, id, label, span);
      routes_span = derive(routes_span, span);
      model.edges.push_back({id, port->owner, model::EdgeKind::routes, span});
    }
  }
  model.declarations[id].fields.set(
      {field::proxy::route, model::make_shared_value(std::move(routes), routes_span)});
}

bool is_service_port(const Model& model, model::ServicePortsView selection, std::int64_t number) {
  return std::ranges::any_of(selected_apps(model, selection), [&](model::AppView app) {
    return std::ranges::any_of(service_ports_of(app), [&](auto port) { return port.service() == number; });
  });
}

void check_service_ports(const Model& model, DiagnosticSink& sink) {
  const auto is_unused = [](model::AppView app) { return app->valid && service_ports_of(app).empty(); };
  constexpr auto hint = "give a TCP port of the app a service port: `ports { http = { service = 10000 } }`";
  for (const auto proxy : model::all<model::ProxyView>(model)) {
    const auto selection = proxy.service_ports();
    for (const auto app : selection.apps()) {
      if (is_unused(model::AppView(model[*app]))) {
        sink.report(catalog::no_service_port, app.span(),
                    fmt::format("`{}` has no service port", model[*app].path))
            .with_hint(hint);
      }
    }
    if (selection && !selection.apps() && std::ranges::all_of(selected_apps(model, selection), is_unused)) {
      sink.report(catalog::no_service_port, selection.span(), "no app has a service port").with_hint(hint);
    }
  }
}

void check_marathon_lb_labels(const Model& model, DiagnosticSink& sink) {
  constexpr std::string_view prefix = "HAPROXY_";
  const auto proxies = model.of_kind(schema::BlockType::proxy);
  if (proxies.empty()) return;
  for (const auto app : model::all<model::AppView>(model)) {
    for (const auto& [name, value] : app.labels()) {
      if (name.starts_with(prefix)) {
        const auto option = std::string_view(name).substr(prefix.size());
        sink.report(catalog::marathon_lb_label, value.key_span(), name, model[proxies.front()].name)
            .as_harm(drops_restriction(model, app, option))
            .with_hint(std::string(replacement_for(option)));
      }
    }
  }
}

}  // namespace herdc::haproxy
