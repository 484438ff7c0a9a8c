#include "compiler/deploy/executor/routes.h"

#include <ranges>

#include "compiler/support/base/text.h"

namespace herdc::deploy {
namespace {

constexpr const char* route_seconds = "30";  ///< the wait for a route to have a healthy server

std::string backend_of(const Deployment::Route& route) {
  return split(route.server_prefix, "/")[1];
}

}  // namespace

std::vector<ProxyRoutes> sample_routes(const Hosts& hosts, const Plan& plan) {
  const auto changes_service = [](const Step& step) { return step.kind == Step::Kind::service; };
  if (std::ranges::none_of(plan.stages | std::views::join, changes_service) ||
      std::ranges::count(hosts.service_options(), "--force") > 0)
    return {};

  const auto& scope = hosts.scope;
  const auto is_in_scope = [&](const auto& host) { return scope.hosts.contains(host); };
  std::vector<ProxyRoutes> proxies;
  for (const auto& proxy : scope.cluster.services) {
    ProxyRoutes routes{"", proxy.name};
    for (const auto& service : scope.cluster.services)
      for (const auto& route : service.routes) {
        if (route.proxy != proxy.name || scope.cluster.unpinned.contains(service.name)) continue;
        routes.working.insert(backend_of(route));
        if (scope.includes(service.name) && std::ranges::any_of(service.hosts, is_in_scope))
          routes.expected.insert(backend_of(route));
      }
    if (routes.working.empty()) continue;
    for (const auto& host : proxy.hosts)
      if (is_in_scope(host)) proxies.emplace_back(routes).host = host;
  }

  platform::for_each_concurrently(proxies.size(), hosts.settings.parallel, [&](std::size_t i) {
    auto& routes = proxies[i];
    const auto answer = hosts.call(routes.host, {{"routes", routes.proxy}});
    const auto* line = answer.report.find(Report::Kind::routes);
    if (line == nullptr) return routes.working.clear();
    for (const auto& backend : line->notes) routes.working.erase(backend);
    routes.expected.insert(routes.working.begin(), routes.working.end());
  });
  return proxies;
}

RouteCheck check_routes(const Hosts& hosts, const ProxyRoutes& routes, const Names& backends) {
  if (backends.empty()) return {{0}};
  RouteCheck check{hosts.call(
      routes.host, {concat({{"routes", routes.proxy, route_seconds}, {backends.begin(), backends.end()}})})};
  if (const auto* line = check.answer.report.find(Report::Kind::routes))
    for (const auto& backend : line->notes)
      if (backends.contains(backend)) check.dead.insert(backend);
  return check;
}

Names unreachable_services(const Hosts& hosts, const std::vector<ProxyRoutes>& proxies,
                           const Names& services) {
  std::vector<Names> dead(proxies.size());
  const auto applies = [&](const Deployment::Route& route, std::size_t i) {
    return route.proxy == proxies[i].proxy && proxies[i].working.contains(backend_of(route));
  };
  platform::for_each_concurrently(proxies.size(), hosts.settings.parallel, [&](std::size_t i) {
    Names backends;
    for (const auto& name : services)
      for (const auto& route : hosts.scope.cluster.find_service(name)->routes)
        if (applies(route, i)) backends.insert(backend_of(route));
    dead[i] = check_routes(hosts, proxies[i], backends).dead;
  });

  Names unreachable;
  for (const auto& name : services)
    for (const auto& route : hosts.scope.cluster.find_service(name)->routes) {
      int worked = 0, failing = 0;
      for (std::size_t i = 0; i < proxies.size(); ++i)
        if (applies(route, i)) ++worked, failing += dead[i].contains(backend_of(route));
      if (worked > 0 && failing == worked) unreachable.insert(name);
    }
  return unreachable;
}

}  // namespace herdc::deploy
