#include "compiler/deploy/executor/traffic.h"

#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::deploy {

Answer Traffic::call(const std::string& host, Words words, Files files) const {
  return hosts_.call(host, {.words = std::move(words),
                            .files = std::move(files),
                            .tolerated_interrupts = drained_.empty() ? 0 : 1});
}

std::map<std::string, Words> Traffic::servers_of(const Step& step) const {
  std::map<std::string, Words> servers;
  for (const auto& route : scope_.cluster.find_service(step.name)->routes) {
    for (const auto& host : scope_.cluster.find_service(route.proxy)->hosts) {
      if (!lost_proxies_.contains(host)) servers[host].push_back(route.server_prefix + step.host);
    }
  }
  return servers;
}

bool Traffic::drain(const Batch& batch, const Surges& surges) {
  std::map<std::string, Words> servers;
  for (const auto* step : batch) {
    if (!step->stops) continue;
    const auto reported = surges.contains(step->host) ? surges.at(step->host) : Words{};
    for (const auto& [host, names] : servers_of(*step)) {
      drained_.insert(host);
      const auto endpoints = own_endpoints(reported, hosts_[step->host], host);
      const auto suffix = endpoints.empty() ? "" : "=" + join(endpoints, ",");
      for (const auto& name : names) servers[host].push_back(name + suffix);
    }
  }
  if (drained_.empty()) return true;
  has_surges_ = !surges.empty();

  for (const auto* step : batch) {
    progress_.tell(Event::Type::progress, *step, "draining, and waiting for the requests in progress");
  }
  const auto& service = *scope_.cluster.find_service(batch.front()->name);
  auto peers = service.hosts;
  std::erase_if(peers, [&](const auto& host) { return !scope_.hosts.contains(host); });
  const auto answers = hosts_.on_each(drained_, [&](const auto& host) {
    Names configurations;
    for (const auto& route : service.routes) {
      if (!is_maintenance_ && scope_.cluster.find_service(route.proxy)->runs_on(host)) {
        configurations.insert("haproxy/" + route.proxy + ".cfg");
      }
    }
    return call(host, concat({{"drain", "--wait=" + wait_seconds_, join(peers, ",")}, servers.at(host)}),
                hosts_.generated(configurations));
  });
  std::string refusal;
  for (const auto& [host, answer] : answers) {
    if (answer.is_lost() && !scope_.hosts.contains(host)) {  // it is probably excluded because it is down
      progress_.note(host, "the proxy was not drained: " + answer.reason());
      drained_.erase(host);
      lost_proxies_.insert(host);
    } else if (answer.status == status_waiting) {
      refusal = answer.reason();
    } else if (!answer.ok()) {
      progress_.fail(host, "cannot drain " + service.name, answer);
    }
  }
  if (refusal.empty()) return !progress_.has_failed;
  for (const auto* step : batch) progress_.postpone(*step, refusal);
  return false;
}

bool Traffic::resume(const Batch& batch, bool has_run) {
  if (drained_.empty()) return true;
  for (const auto* step : batch) {
    if (step->is_done) {
      progress_.tell(Event::Type::progress, *step, "waiting for the health checks of the proxies");
    }
  }
  const bool requires_health = has_run && !progress_.must_stop();
  // After a failure, a surge container must keep serving until the previous version passes its checks again.
  const bool waits = requires_health || (has_run && has_surges_);
  const auto recheck =
      std::ranges::any_of(batch, &Step::is_done) ? Words{"recheck"} : Words{"recheck", "failed"};
  const auto answers = hosts_.on_each(drained_, [&](const auto& host) {
    const auto rechecked = has_run ? call(host, recheck) : Answer{0};
    return rechecked.is_lost() ? rechecked : call(host, {"resume", waits ? wait_seconds_ : "0"});
  });
  drained_.clear();
  bool passes_check = true;
  for (const auto& [host, answer] : answers) {
    if (answer.is_lost()) {
      progress_.note(host, "a server may still be drained; the next deployment restores it");
    }
    if (!requires_health || answer.ok()) continue;
    progress_.fail(host, batch.front()->name + " receives no requests from this proxy", answer);
    if (!answer.is_lost()) passes_check = false;  // an unreachable proxy is no reason to roll back
  }
  return passes_check;
}

void Traffic::restore_routes(const Step& step) const {
  for (const auto& [host, servers] : servers_of(step)) call(host, concat({{"restore_routes"}, servers}));
}

void Traffic::hand_over(const Step& step) const {
  progress_.tell(Event::Type::progress, step, "waiting until the proxies no longer use them");
  const auto answers = hosts_.on_each(scope_.hosts, [&](const auto& host) {
    Words proxies;
    for (const auto& service : scope_.cluster.services) {
      if (service.is_proxy && service.runs_on(host)) proxies.push_back(service.name);
    }
    return proxies.empty() ? Answer{0} : call(host, concat({{"hand_over", wait_seconds_}, proxies}));
  });
  for (const auto& [host, answer] : answers) {
    if (!answer.ok()) {
      progress_.fail(
          host, "a proxy still depends on the previous tasks, so they keep running on " + step.name, answer);
    }
  }
}

Words own_endpoints(Words endpoints, const Deployment::Host& host, const std::string& proxy_host) {
  if (host.name == proxy_host) return endpoints;
  const Regex published(R"(host:\d+=\Q)" + host.address + R"(\E:\d+)");
  std::erase_if(endpoints, [&](const auto& endpoint) { return !published.matches(endpoint); });
  return endpoints;
}

}  // namespace herdc::deploy
