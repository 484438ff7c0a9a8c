#include <fmt/format.h>

#include <set>

#include "compiler/backend/kubernetes/backend.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/ports.h"
#include "compiler/model/topology/routes.h"

namespace herdc::kubernetes {
namespace {

using model::DeclId;

// Source: Kubernetes 1.34, the default of `kube-apiserver --service-node-port-range`.
constexpr std::int64_t first_node_port = 30000, last_node_port = 32767;

/// A port of an app on Kubernetes that a proxy connects to.
struct RoutedPort {
  model::PortView port;
  DeclId scheduler;
};

/// Returns the routed ports by their keys in herd.lock.
std::map<std::string, RoutedPort, NaturalLess> routed_ports(const model::Model& model) {
  std::map<std::string, RoutedPort, NaturalLess> ports;
  const auto add = [&](model::RouteView route, model::PortView port, model::Typed<DeclId> on) {
    const auto app = port ? model::as<model::AppView>(model[port->owner]) : model::AppView();
    const auto scheduler = app ? model::scheduler_on(model, *app, "kubernetes") : DeclId{};
    if (!scheduler.valid() || !model[scheduler].valid) return;
    // The port stays open while all traffic goes to another scheduler: apps are deployed before proxies, so
    // closing it with the same change would fail requests.
    if (on.value_or(scheduler) != scheduler && model::KubernetesView(model[scheduler]).nodes().empty()) {
      return;
    }
    for (const auto used : {port, app.ports()[route.check_port().as_string().value_or("")]}) {
      if (used) ports.try_emplace(fmt::format("{}/{}", app->name, used->key), RoutedPort{used, scheduler});
    }
  };
  for (const auto proxy : model::all<model::ProxyView>(model)) {
    for (const auto& [label, route] : proxy.route()) {
      add(route, route.to(), {});
      for (const auto target : route.targets()) add(route, target.to(), target.on());
    }
  }
  return ports;
}

/// herdc does not manage the firewalls of the nodes, so whoever reaches one needs no proxy.
void check_restricted_routes(const model::Model& model, const backend::NodePorts& assigned,
                             DiagnosticSink& sink) {
  for (const auto proxy : model::all<model::ProxyView>(model)) {
    for (const auto& [label, route] : proxy.route()) {
      if (!route.auth() && !topology::is_restricted(route.allow_from())) continue;
      for (const auto port : topology::ports_of(route)) {
        if (!assigned.contains({port->owner, port->key})) continue;
        sink.report(catalog::open_node_port, route.span(), label, model[port->owner].path)
            .as_harm()
            .about(proxy->span)
            .with_note({}, "Kubernetes opens a node port to everyone who can reach a node")
            .with_hint("admit only the proxies to the node ports, in the firewall of the nodes");
        break;
      }
    }
  }
}

}  // namespace

backend::NodePorts assign_node_ports(const model::Model& model, const std::string& tree,
                                     backend::LockedPorts& locked, DiagnosticSink& sink) {
  backend::NodePorts assigned;
  if (model.of_kind(schema::BlockType::kubernetes).empty()) return assigned;
  std::set<std::int64_t> taken;
  for (const auto& [name, numbers] : locked) {
    for (const auto& [key, number] : numbers) taken.insert(number);
  }
  std::map<DeclId, std::int64_t> next;  // the lowest number that may be free, by scheduler
  std::set<DeclId> reported;
  for (const auto& [key, routed] : routed_ports(model)) {
    const model::KubernetesView target(model[routed.scheduler]);
    const auto& app = model[routed.port->owner];
    if (target.nodes().empty() && reported.insert(routed.scheduler).second) {
      sink.report(catalog::no_kubernetes_nodes, target.nodes().span(), app.path, target->path)
          .with_note(routed.port.span(), "the proxy uses this port")
          .with_hint("list the addresses of some nodes, as in `nodes = [\"10.0.2.1\", \"10.0.2.2\"]`");
    }
    const auto range = target.node_ports();
    const auto first = range.first().value_or(first_node_port), last = range.last().value_or(last_node_port);
    auto& number = locked[tree][key];  // changing it changes herd.lock
    if (number < first || number > last) {
      auto& candidate = next.try_emplace(routed.scheduler, first).first->second;
      while (taken.contains(candidate)) ++candidate;
      number = candidate;
      taken.insert(number);
    }
    if (number > last && reported.insert(routed.scheduler).second) {
      sink.report(catalog::no_free_node_port, range.span(), first, last, app.path)
          .with_hint(
              "widen `node_ports`, or remove the entries of pruned apps from `node_ports` in herd.lock");
    }
    assigned[{routed.port->owner, routed.port->key}] = number;
  }
  check_restricted_routes(model, assigned, sink);
  return assigned;
}

}  // namespace herdc::kubernetes
