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
  const auto affects_routes = [](const Step& step) {
    using enum Step::Kind;
    return (step.kind == service && !step.is_implied) || step.kind == agent || step.kind == launch ||
           step.kind == stop || step.kind == reboot || step.kind == reinstall;
  };
  if (!plan.checks_routes || std::ranges::none_of(plan.stages | std::views::join, affects_routes) ||
      std::ranges::count(hosts.service_options(), "--force") > 0) {
    return {};
  }

  const auto& scope = hosts.scope;
  // `working` starts with every backend that should have a server. The dead ones are removed below.
  std::map<std::string, ProxyRoutes> by_proxy;
  for (const auto& [proxy, backend] : scope.cluster.backends | std::views::keys) {
    if (scope.cluster.needs_server(proxy, backend)) by_proxy[proxy].working.insert(backend);
    if (!plan.is_maintenance && scope.deploys_route(proxy, backend)) by_proxy[proxy].expected.insert(backend);
  }
  std::vector<ProxyRoutes> proxies;
  for (const auto& [proxy, routes] : by_proxy) {
    for (const auto& host : scope.cluster.find_service(proxy)->hosts) {
      if (scope.hosts.contains(host)) proxies.push_back({host, proxy, routes.working, routes.expected});
    }
  }

  platform::for_each_concurrently(proxies.size(), hosts.settings.parallel, [&](std::size_t i) {
    auto& routes = proxies[i];
    const auto answer = hosts.call(routes.host, {{"routes", routes.proxy}});
    const auto* line = answer.report.find(Report::Kind::routes);
    routes.was_down = line == nullptr;
    if (routes.was_down) return routes.working.clear();
    for (const auto& backend : line->notes) routes.working.erase(backend);
    routes.expected.insert(routes.working.begin(), routes.working.end());
  });
  return proxies;
}

RouteCheck check_routes(const Hosts& hosts, const ProxyRoutes& routes, const Names& backends) {
  if (backends.empty()) return {{0}};
  RouteCheck check{hosts.call(
      routes.host, {concat({{"routes", routes.proxy, route_seconds}, {backends.begin(), backends.end()}})})};
  if (const auto* line = check.answer.report.find(Report::Kind::routes)) {
    for (const auto& backend : line->notes) {
      if (backends.contains(backend)) check.dead.insert(backend);
    }
  } else if (check.answer.ok() && (!routes.working.empty() || hosts.scope.includes(routes.proxy))) {
    // Only a proxy that was down before, and that is not being deployed, may stay down.
    check.answer = {.status = 1, .log = "the proxy is not running, or its runtime API does not respond"};
  }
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
    for (const auto& name : services) {
      for (const auto& route : hosts.scope.cluster.find_service(name)->routes) {
        if (applies(route, i)) backends.insert(backend_of(route));
      }
    }
    dead[i] = check_routes(hosts, proxies[i], backends).dead;
  });

  Names unreachable;
  for (const auto& name : services) {
    for (const auto& route : hosts.scope.cluster.find_service(name)->routes) {
      int worked = 0, failing = 0;
      for (std::size_t i = 0; i < proxies.size(); ++i) {
        if (!applies(route, i)) continue;
        ++worked;
        if (dead[i].contains(backend_of(route))) ++failing;
      }
      if (worked > 0 && failing == worked) unreachable.insert(name);
    }
  }
  return unreachable;
}

}  // namespace herdc::deploy
