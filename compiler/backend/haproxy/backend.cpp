#include "compiler/backend/haproxy/backend.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/api/route_table_file.h"
#include "compiler/backend/haproxy/agent_refusals.h"
#include "compiler/backend/haproxy/certificates.h"
#include "compiler/backend/haproxy/proxy.h"
#include "compiler/backend/haproxy/render.h"
#include "compiler/images/contexts.h"
#include "compiler/model/schedulers.h"

namespace herdc::haproxy {
namespace {

/// Returns whether all services and apps that the proxy routes to are valid, and so are their schedulers.
bool has_valid_targets(const model::Model& model, model::ProxyView proxy) {
  const auto is_valid = [&](model::DeclId id) { return model[id].valid; };
  for (const auto& [host, route] : proxy.route()) {
    for (const auto port : topology::ports_of(route)) {
      if (!is_valid(port->owner) ||
          !std::ranges::all_of(model::schedulers_of(model[port->owner]), is_valid)) {
        return false;
      }
    }
  }
  return true;
}

/// Returns the app that has `port`; absent if the port belongs to a service.
model::AppView app_of(const model::Model& model, model::PortView port) {
  return model::as<model::AppView>(model[port->owner]);
}

void check_renamed_port(const backend::PlanContext& context, const std::string& label,
                        model::PortView old_port, model::PortView new_port) {
  const auto old_app = app_of(context.before.model, old_port),
             new_app = app_of(context.after.model, new_port);
  if (!old_app || !new_app || old_app->name != new_app->name || old_app.ports().contains(new_port->key) ||
      new_app.ports().contains(old_port->key)) {
    return;
  }
  context.sink
      .report(catalog::renamed_routed_port, new_port.span(), fmt::format("route `{}`", label), new_app->name)
      .with_hint(fmt::format("running tasks have no port `{}`, and new tasks have no port `{}`; keep the "
                             "old name, or deploy a version with both ports first",
                             new_port->key, old_port->key));
}

/// Renders the list of hosts for stdlib/keepalived/start.sh.
artifact::Lines render_peers(const model::Model& model, model::ProxyView proxy) {
  artifact::Lines lines(proxy.vip().span());
  lines.add(image::banner).add("# The hosts that can hold the virtual IP address, in order of priority.");
  for (const auto id : proxy.on()) {
    lines.add(model.hosts[*id].address + " " + model.hosts[*id].name,
              {id.span(), model.hosts[*id].span, proxy.vip().span()});
  }
  return lines;
}

bool has_listener(model::ProxyView proxy, const std::string& pattern) {
  return std::ranges::any_of(proxy.route(), [&](const auto& entry) {
    const auto patterns = topology::patterns_of(entry.first, entry.second);
    return std::ranges::count(patterns, pattern, &topology::RoutePattern::text) > 0;
  });
}

/// Reports each listener of a proxy of the old revision that closes while running clients use it as the
/// address of an app.
void check_closed_app_addresses(const backend::PlanContext& context, model::DeclId old_proxy) {
  const auto &before = context.before.model, &after = context.after.model;
  const auto* proxy = checks::find_by_name(after, schema::BlockType::proxy, before[old_proxy].name);
  if (proxy == nullptr) return;
  for (const auto& [pattern, uses] : backend::app_listeners_of(before, old_proxy)) {
    if (has_listener(model::ProxyView(*proxy), pattern)) continue;
    for (const auto& use : uses) {
      const auto* client = checks::find_by_name(after, before[use.from].kind, before[use.from].name);
      const auto* app = checks::find_by_name(after, schema::BlockType::app, before[use.to].name);
      if (client == nullptr || app == nullptr) continue;
      context.sink
          .report(catalog::renamed_routed_port, model::AppView(*app).ports()[use.port].span(),
                  fmt::format("the address of `{}`", app->path), client->path)
          .with_hint(
              fmt::format("running clients, and a rollback, use port {}; keep it for one deployment with "
                          "`route \"{}\" {{ to = {}.ports.{} }}`",
                          pattern.substr(1), pattern, app->path, use.port));
    }
  }
}

}  // namespace

void check(const model::Model& model, const backend::Engines& engines, DiagnosticSink& sink) {
  for (const auto id : model::valid_of_kind(model, schema::BlockType::proxy)) {
    if (has_valid_targets(model, model::ProxyView(model[id]))) build_proxy(model, engines, id, sink);
  }
}

void check_renamed_ports(const backend::PlanContext& context) {
  const auto &before = context.before.model, &after = context.after.model;
  for (const auto id : before.of_kind(schema::BlockType::proxy)) check_closed_app_addresses(context, id);
  for (const auto proxy : model::all<model::ProxyView>(after)) {
    const auto* old_proxy = checks::find_by_name(before, schema::BlockType::proxy, proxy->name);
    if (old_proxy == nullptr) continue;
    for (const auto& [label, route] : proxy.route()) {
      for (const auto old_port : topology::ports_of(model::ProxyView(*old_proxy).route()[label])) {
        for (const auto new_port : topology::ports_of(route)) {
          check_renamed_port(context, label, old_port, new_port);
        }
      }
    }
  }
}

void check_moved_health_paths(const backend::PlanContext& context) {
  const auto &before = context.before.model, &after = context.after.model;
  if (before.of_kind(schema::BlockType::app).empty()) return;
  DiagnosticSink reported_earlier;
  for (const auto id : after.of_kind(schema::BlockType::proxy)) {
    const auto* old_proxy = checks::find_by_name(before, schema::BlockType::proxy, after[id].name);
    if (old_proxy == nullptr) continue;
    std::map<std::pair<std::string, std::string>, std::string> old_paths;  // by route and app
    for (const auto& route :
         build_proxy(before, context.engines, before.id_of(*old_proxy), reported_earlier).routes) {
      for (const auto& target : route.targets) {
        if (route.check.is_of_app) {
          old_paths[{route.label, before[target.port->owner].name}] = *route.check.path;
        }
      }
    }
    if (old_paths.empty()) continue;
    for (const auto& route : build_proxy(after, context.engines, id, reported_earlier).routes) {
      if (!route.check.is_of_app) continue;
      const auto app = app_of(after, route.targets.front().port);
      const auto old_path = old_paths.find({route.label, app->name});
      if (old_path != old_paths.end() && old_path->second != *route.check.path) {
        context.sink
            .report(catalog::moved_health_path, app.health().path().span(), route.label, old_path->second)
            .with_hint(fmt::format("the proxy is reloaded after the update of `{}`, so the new version must "
                                   "serve both paths",
                                   app->name));
      }
    }
  }
}

void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink) {
  for (const auto id : input.model.of_kind(schema::BlockType::proxy)) {
    auto proxy = build_proxy(input.model, input.engines, id, sink);
    refuse_agents(input.model, model::ProxyView(input.model[id]), proxy);
    const auto owner = "proxy " + input.model[id].path;
    const auto put = [&](const artifact::Lines& lines, const std::string& path) {
      tree.add(lines.finish(path, owner, false));
    };
    put(render_config(proxy), "haproxy/" + proxy.name + ".cfg");
    put(render_route_map(proxy), "haproxy/" + proxy.name + ".map");
    put(render_route_table(proxy, backend::app_listeners_of(input.model, id)),
        backend::route_table_path(proxy.name));
    if (has_apps(proxy)) put(render_app_table(proxy), "haproxy/" + proxy.name + ".apps");
    if (has_settings_file(input.model, model::ProxyView(input.model[id]))) {
      put(render_settings(proxy), "haproxy/" + proxy.name + ".settings");
    }
    if (const model::ProxyView view(input.model[id]); view.vip()) {
      tree.add(render_peers(input.model, view)
                   .finish("haproxy/" + proxy.name + ".peers", "service " + view->path + "-address", false));
    }
  }
}

}  // namespace herdc::haproxy
