// The rules with which the outages of stdlib/prometheus/alerts.yml keep failures from firing.
//
// These are not `inhibit_rules` of Alertmanager, which would also drop the resolution of a reported failure.

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/prometheus/cluster.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::prometheus {
namespace {

class InhibitionBuilder {
 public:
  explicit InhibitionBuilder(const Cluster& cluster) : cluster_(cluster), model_(cluster.model) {}

  Document::Array build() && {
    for (const auto kind : {schema::BlockType::service, schema::BlockType::app}) {
      for (const auto id : model_.of_kind(kind)) add_dependents(id);
    }
    for (const auto& service : cluster_.deployment.services) {
      add_peer_checks(service);
      add_local_routes(service);
    }
    for (const auto& [route, targets] : cluster_.deployment.backends) add_servers(route, targets);
    return std::move(rules_);
  }

 private:
  using Matchers = std::vector<std::string>;
  using Route = std::pair<std::string, std::string>;  ///< the names of a proxy and of its backend

  struct Inhibition {
    std::string name;  ///< unique, because two rules must not record the same series
    Matchers outage, failure;
    bool is_on_same_host = false;
  };

  /// A pending outage counts too, because the other group reads the result up to an interval later.
  void add(const Inhibition& inhibition, Span span) {
    if (!names_.insert(inhibition.name).second) return;  // a route can have several ports of one service
    const auto expression =
        fmt::format("group by (id) (herd:failure{{{}}} and on ({}) ALERTS{{alertname=\"Outage\", {}}})",
                    join(inhibition.failure, ", "), inhibition.is_on_same_host ? "instance" : "",
                    join(inhibition.outage, ", "));
    rules_.push_back(recording_rule("herd:hidden", expression, {{"rule", inhibition.name}}, span));
  }

  bool depends_on(DeclId client, DeclId server) const {
    const auto found = cluster_.failures.dependents.find(server);
    return found != cluster_.failures.dependents.end() && found->second.contains(client);
  }

  /// Returns the workloads that cannot work without `server`. In a cycle, either one may be the cause.
  Names clients_of(DeclId server) const {
    Names names;
    if (const auto found = cluster_.failures.dependents.find(server);
        found != cluster_.failures.dependents.end()) {
      for (const auto client : found->second) {
        if (!depends_on(server, client)) names.insert(model_[client].name);
      }
    }
    for (const auto& edge : model_.edges) {
      if (model_.jobs.contains(edge.from) && (edge.to == server || depends_on(edge.to, server))) {
        names.insert(model_[edge.from].name);
      }
    }
    return names;
  }

  /// While a workload is unavailable, so are its clients, and the routes to all of them. The members of a
  /// gated service may need some time to replace a leader.
  void add_dependents(DeclId id) {
    if (model_.jobs.contains(id)) return;
    const auto& server = model_[id];
    const auto* service = cluster_.deployment.find_service(server.name);
    const bool has_failover = service != nullptr && service->is_gated;
    const Matchers outage = {has_failover ? "scope=~\"service|failover\"" : "scope=\"service\"",
                             one_of("service", {server.name})};
    auto affected = clients_of(id);
    if (!affected.empty()) {
      add({.name = "clients of " + server.path,
           .outage = outage,
           .failure = {"kind=~\"service|check\"", one_of("service", affected)}},
          server.span);
    }

    affected.insert(server.name);
    std::map<std::string, Names> routes;  // by proxy
    for (const auto& [route, targets] : cluster_.deployment.backends) {
      if (std::ranges::any_of(targets, [&](const auto& name) { return affected.contains(name); })) {
        routes[route.first].insert(route.second);
      }
    }
    for (const auto& [proxy, backends] : routes) {
      add({.name = fmt::format("routes of {} to {}", proxy, server.path),
           .outage = outage,
           .failure = {one_of("service", {proxy}), one_of("route", backends)}},
          server.span);
    }
  }

  /// A check with `covers_peers` fails on the other members while one member is down.
  void add_peer_checks(const Deployment::Service& service) {
    Names names;
    for (const auto& [name, check] : model::checks_of(model_, model_[service.id])) {
      if (check.covers_peers().is_true()) names.insert(name);
    }
    if (names.empty()) return;
    const auto own = one_of("service", {service.name});
    add({.name = "peers of " + service.name,
         .outage = {"scope=\"member\"", own},
         .failure = {own, one_of("check", names)}},
        model_[service.id].span);
  }

  /// A proxy that reaches only the container on its own host loses the route with that container.
  void add_local_routes(const Deployment::Service& service) {
    for (const auto& route : service.routes) {
      if (!route.is_local) continue;
      const auto backend = split(route.server_prefix, "/")[1];
      add({.name = fmt::format("route {}/{} to the local {}", route.proxy, backend, service.name),
           .outage = {"scope=\"member\"", one_of("service", {service.name})},
           .failure = {one_of("service", {route.proxy}), one_of("route", {backend})},
           .is_on_same_host = true},
          model_[service.id].span);
    }
  }

  /// A proxy marks the server of a lost member down. The task of an app may have been on any host.
  void add_servers(const Route& route, const Names& targets) {
    if (targets.empty()) return;
    const auto is_app = [&](const auto& name) { return cluster_.deployment.find_service(name) == nullptr; };
    const Matchers failure = {"check=\"server\"", one_of("service", {route.first}),
                              one_of("route", {route.second})};
    auto services = targets;
    for (const auto& service : cluster_.deployment.services) {
      if (targets.contains(service.declared_name())) services.insert(service.name);
    }
    const auto span = cluster_.alerts().span();
    const auto name = fmt::format("{}/{}", route.first, route.second);
    if (std::erase_if(services, is_app) > 0) {
      add({.name = "tasks of " + name, .outage = {"scope=\"host\""}, .failure = failure}, span);
    }
    if (!services.empty()) {
      add({.name = "servers of " + name,
           .outage = {"scope=\"member\"", one_of("service", services)},
           .failure = failure},
          span);
    }
  }

  const Cluster& cluster_;
  const model::Model& model_;
  Document::Array rules_;
  Names names_;  ///< of the rules
};

}  // namespace

Document::Array inhibitions(const Cluster& cluster) {
  return InhibitionBuilder(cluster).build();
}

}  // namespace herdc::prometheus
