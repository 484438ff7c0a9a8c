#include "tools/deploy/executor/rollout/routes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <atomic>
#include <ranges>

#include "compiler/support/base/text.h"
#include "tools/deploy/planner/routes/route_names.h"

namespace herdc::deploy {
namespace {

std::string backend_of(const Deployment::Route& route) {
  return split(route.server_prefix, "/").at(1);
}

std::string describe_dead(const Names& backends, const std::string& proxy) {
  Words names;
  for (const auto& backend : backends) names.push_back(describe_route(backend));
  return fmt::format(
      "no server passes the health check of {} in proxy {}; compare the route's port and "
      "`check` with its target, and see `herdc status`",
      fmt::join(names, ", "), proxy);
}

bool affects_routes(const Step& step) {
  return step.is<UpdateService, ProvisionAgent, Launch, StopWorkloads, ConfirmRoutes, Reboot, Reinstall>();
}

}  // namespace

RouteMonitor::RouteMonitor(const Hosts& hosts, const Plan& plan, Progress& progress)
    : hosts_(hosts), progress_(progress) {
  if (!plan.checks_routes || std::ranges::none_of(plan.stages | std::views::join, affects_routes)) return;

  const auto& scope = hosts.scope;
  // `working` starts with every backend that should have a server. The dead ones are removed below.
  std::map<std::string, ProxyRoutes> by_proxy;
  for (const auto& [proxy, backend] : scope.cluster.backends | std::views::keys) {
    if (scope.cluster.needs_server(proxy, backend)) by_proxy[proxy].working.insert(backend);
    if (!plan.is_maintenance && scope.deploys_route(proxy, backend)) by_proxy[proxy].expected.insert(backend);
  }
  for (const auto& [proxy, routes] : by_proxy) {
    if (scope.overrides.skipped_route_checks.contains(proxy)) continue;
    for (const auto& host : scope.service(proxy).hosts) {
      if (scope.hosts.contains(host)) proxies_.push_back({host, proxy, routes.working, routes.expected});
    }
  }

  for_each_proxy([&](std::size_t i) {
    auto& routes = proxies_[i];
    const auto dead = HostClient(hosts, routes.host).routes(routes.proxy).dead;
    routes.was_down = !dead;
    if (!dead) return routes.working.clear();
    for (const auto& backend : *dead) routes.working.erase(backend);
    routes.expected.insert(routes.working.begin(), routes.working.end());
  });
}

void RouteMonitor::for_each_proxy(const std::function<void(std::size_t index)>& body) const {
  platform::for_each_concurrently(proxies_.size(), hosts_.settings.parallel, body);
}

RouteMonitor::Check RouteMonitor::check(const ProxyRoutes& routes, const Names& backends) const {
  if (backends.empty()) return {Answer::success()};
  const auto answer = HostClient(hosts_, routes.host).await_routes(routes.proxy, backends);
  Check result{answer};
  if (answer.dead) {
    for (const auto& backend : *answer.dead) {
      if (backends.contains(backend)) result.dead.insert(backend);
    }
  } else if (answer.ok() && (!routes.working.empty() || hosts_.scope.includes(routes.proxy))) {
    // Only a proxy that was down before, and that is not being deployed, may stay down.
    result.answer = Answer::failure("the proxy is not running, or its runtime API does not respond");
  }
  return result;
}

Names RouteMonitor::verify(const ProxyRoutes& routes, const Names& backends) const {
  const auto [answer, dead] = check(routes, backends);
  if (!answer.ok()) progress_.fail(routes.host, "cannot check the routes of " + routes.proxy, answer);
  if (!dead.empty()) progress_.fail(routes.host, describe_dead(dead, routes.proxy));
  return dead;
}

Answer RouteMonitor::confirm(const std::string& proxy, const std::string& host, Names backends) const {
  for (const auto& routes : proxies_) {
    if (routes.host != host || routes.proxy != proxy) continue;
    std::erase_if(backends, [&](const auto& backend) { return !routes.expected.contains(backend); });
    const auto [answer, dead] = check(routes, backends);
    if (!dead.empty()) return Answer::failure(describe_dead(dead, proxy));
    if (!answer.ok()) return answer;
  }
  return Answer::success();
}

bool RouteMonitor::are_serving() const {
  std::atomic<bool> lacks_server = false;
  for_each_proxy([&](std::size_t i) {
    const auto& routes = proxies_[i];
    const auto is_expected = [&](const auto& backend) { return routes.expected.contains(backend); };
    const auto dead = HostClient(hosts_, routes.host).routes(routes.proxy).dead;
    if (dead ? std::ranges::any_of(*dead, is_expected) : !routes.expected.empty()) lacks_server = true;
  });
  return !lacks_server;
}

void RouteMonitor::verify_all() const {
  for (const auto& routes : proxies_) {
    if (routes.was_down && !hosts_.scope.includes(routes.proxy)) {
      progress_.note(routes.host,
                     "proxy " + routes.proxy + " is not running, so its routes were not checked");
    }
  }
  for_each_proxy([&](std::size_t i) { verify(proxies_[i], proxies_[i].expected); });
}

bool RouteMonitor::has_broken_route(const Deployment::Service& proxy, const std::string& host) const {
  return std::ranges::any_of(proxies_, [&](const ProxyRoutes& routes) {
    return routes.host == host && routes.proxy == proxy.name && !verify(routes, routes.working).empty();
  });
}

std::set<const Deployment::Service*> RouteMonitor::unreachable(
    const std::set<const Deployment::Service*>& services) const {
  const auto has_worked = [&](const Deployment::Route& route, std::size_t i) {
    return route.proxy == proxies_[i].proxy && proxies_[i].working.contains(backend_of(route));
  };
  std::vector<Names> dead(proxies_.size());
  for_each_proxy([&](std::size_t i) {
    Names backends;
    for (const auto* service : services) {
      for (const auto& route : service->routes) {
        if (has_worked(route, i)) backends.insert(backend_of(route));
      }
    }
    dead[i] = check(proxies_[i], backends).dead;
  });

  std::set<const Deployment::Service*> found;
  for (const auto* service : services) {
    for (const auto& route : service->routes) {
      int worked = 0, failing = 0;
      for (std::size_t i = 0; i < proxies_.size(); ++i) {
        if (!has_worked(route, i)) continue;
        ++worked;
        if (dead[i].contains(backend_of(route))) ++failing;
      }
      if (worked > 0 && failing == worked) found.insert(service);
    }
  }
  return found;
}

}  // namespace herdc::deploy
