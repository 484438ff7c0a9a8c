#include "tools/deploy/executor/rollout/traffic.h"

#include <ranges>

#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::deploy {

Names Traffic::outdated_hosts(const Deployment::Service& proxy) const {
  Names outdated;
  for (const auto& step : plan_.stages | std::views::join) {
    const auto* update = step.as<UpdateService>();
    if (update != nullptr && update->service == &proxy && !step.is_done) outdated.insert(step.host);
  }
  return outdated;
}

std::map<std::string, Words> Traffic::servers_of(const Deployment::Service& service,
                                                 const std::string& host) const {
  std::map<std::string, Words> servers;
  for (const auto& route : service.routes) {
    const auto& proxy = scope_.service(route.proxy);
    const auto outdated = outdated_hosts(proxy);
    for (const auto& proxy_host : proxy.hosts) {
      // Only the host's own proxy reaches a private port. For an outdated proxy, it may still be published.
      const bool may_have_server = !route.is_local || proxy_host == host || outdated.contains(proxy_host);
      if (may_have_server && !lost_proxy_hosts_.contains(proxy_host)) {
        servers[proxy_host].push_back(route.server_prefix + host);
      }
    }
  }
  return servers;
}

std::map<std::string, HostClient::Draining> Traffic::plan_draining(const Batch& batch,
                                                                   const Surges& surges) const {
  std::map<std::string, HostClient::Draining> requests;
  const Deployment::Service* service = nullptr;
  for (const auto* step : batch) {
    if (step->stopped_service() == nullptr) continue;
    service = step->stopped_service();
    const auto reported = surges.contains(step->host) ? surges.at(step->host) : Words{};
    for (const auto& [proxy_host, names] : servers_of(*service, step->host)) {
      const auto endpoints = own_endpoints(reported, hosts_[step->host], proxy_host);
      for (const auto& name : names) requests[proxy_host].servers.push_back({name, endpoints});
    }
  }
  if (service == nullptr) return {};

  auto peers = service->hosts;
  std::erase_if(peers, [&](const auto& host) { return !scope_.hosts.contains(host); });
  for (auto& [proxy_host, request] : requests) {
    request.peers = peers;
    if (plan_.is_maintenance) continue;  // it changes no route
    for (const auto& route : service->routes) {
      if (scope_.service(route.proxy).runs_on(proxy_host)) request.next_proxies.insert(route.proxy);
    }
  }
  return requests;
}

Traffic::Drained Traffic::drain(const Batch& batch, const Surges& surges) {
  if (progress_.must_stop()) return {};
  const auto requests = plan_draining(batch, surges);
  if (requests.empty()) return {.may_stop = true};
  Drained drained{.has_surges = !surges.empty()};
  for (const auto& [host, request] : requests) drained.proxy_hosts.insert(host);

  for (const auto* step : batch) {
    const auto* update = step->as<UpdateService>();
    if (update != nullptr && update->is_urgent) continue;  // no proxy waits for a server that is down
    progress_.tell(*step, Event::progress("draining, and waiting for the requests in progress"));
  }
  const auto answers = on_each(hosts_, drained.proxy_hosts, [&](const HostClient& host) {
    return host.tolerating(drained.tolerated_interrupts()).drain(requests.at(host.name()));
  });
  std::string refusal;
  for (const auto& [host, answer] : answers) {
    if (answer.is_lost() && !scope_.hosts.contains(host)) {  // it is probably excluded because it is down
      progress_.note(host, "the proxy was not drained: " + answer.reason());
      drained.proxy_hosts.erase(host);
      lost_proxy_hosts_.insert(host);
    } else if (answer.is_waiting()) {
      refusal = answer.reason();
    } else if (!answer.ok()) {
      progress_.fail(host, "cannot drain " + batch.front()->name(), answer);
    }
  }

  if (!refusal.empty()) {
    for (const auto* step : batch) progress_.postpone(*step, refusal);
  }
  drained.may_stop = refusal.empty() && !progress_.has_failed();
  return drained;
}

Traffic::Resumed Traffic::resume(const Batch& batch, const Drained& drained) {
  if (drained.proxy_hosts.empty()) return {};

  using enum HostClient::Servers;
  const bool is_updated = std::ranges::any_of(batch, &Step::is_done);
  // The server of a postponed step may fail its health check only because it still lacks the update.
  const bool is_postponed = !is_updated && !progress_.must_stop() && !drained.has_surges;
  const bool requires_health = drained.may_stop && !is_postponed && !progress_.must_stop();
  HostClient::Resumption resumption;
  if (drained.may_stop && !is_postponed) {
    resumption.servers = is_updated ? updated : failed;
    // After a failure, a surge container must keep serving until the previous version passes its checks
    // again.
    resumption.awaits_checks = requires_health || drained.has_surges;
  }
  const auto answers = on_each(hosts_, drained.proxy_hosts, [&](const HostClient& host) {
    // A cancelled CI job gets several signals, and they may also end ssh before the host has the command.
    const int interrupts = platform::InterruptCounter::count();
    const auto answer =
        host.tolerating(std::max(interrupts, drained.tolerated_interrupts())).resume(resumption);
    const int later_interrupts = platform::InterruptCounter::count();
    if (!answer.is_lost() || later_interrupts == interrupts) return answer;
    return host.tolerating(later_interrupts).resume(resumption);
  });

  Resumed resumed;
  for (const auto& [host, answer] : answers) {
    if (!answer.has_resumed()) {
      resumed.is_complete = false;
      progress_.note(host,
                     "a server may still be drained; it returns by itself, or with the next deployment");
    }
    if (!requires_health || answer.ok()) continue;
    progress_.fail(host, batch.front()->name() + " receives no requests from this proxy", answer);
    resumed.is_rejected |= answer.is_rejected();  // an unreachable proxy is no reason to roll back
  }
  return resumed;
}

void Traffic::restore_routes(const Deployment::Service& service, const std::string& host) const {
  for (const auto& [proxy_host, servers] : servers_of(service, host)) {
    HostClient(hosts_, proxy_host).restore_routes(servers);
  }
}

void Traffic::hand_over(const Step& step) const {
  progress_.tell(step, Event::progress("waiting until the proxies no longer use them"));
  const auto answers = on_each(hosts_, scope_.hosts, [&](const HostClient& host) {
    Words proxies;
    for (const auto& service : scope_.cluster.services) {
      if (service.is_proxy && service.runs_on(host.name())) proxies.push_back(service.name);
    }
    return proxies.empty() ? Answer::success() : host.hand_over(proxies);
  });
  for (const auto& [host, answer] : answers) {
    if (!answer.ok()) {
      progress_.fail(host,
                     "a proxy still depends on the previous tasks, so they keep running on " + step.name(),
                     answer);
    }
  }
}

Words own_endpoints(Words endpoints, const Deployment::Host& host, const std::string& proxy_host) {
  if (host.name == proxy_host || endpoints.empty()) return endpoints;
  const Regex published(R"(host:\d+=\Q)" + host.address + R"(\E:\d+)");
  std::erase_if(endpoints, [&](const auto& endpoint) { return !published.matches(endpoint); });
  return endpoints;
}

}  // namespace herdc::deploy
