// The operations of `HostClient` for proxies.

#include <fmt/format.h>

#include "compiler/backend/api/route_table_file.h"
#include "compiler/support/base/text.h"
#include "tools/deploy/executor/host_client.h"

namespace herdc::deploy {
namespace {

constexpr const char* acme_seconds = "30";   ///< the wait for the first certificates of a proxy
constexpr const char* route_seconds = "30";  ///< the wait for a route to have a healthy server

RoutesAnswer routes_answer(const ReportAnswer& answer) {
  const auto* line = answer.report.find<RoutesReport>();
  return {answer, line == nullptr ? std::nullopt : std::optional(line->notes)};
}

}  // namespace

RoutesAnswer HostClient::routes(const std::string& proxy) const {
  return routes_answer(call(Duration::change, {{"routes", proxy}}));
}

RoutesAnswer HostClient::await_routes(const std::string& proxy, const Names& backends) const {
  return routes_answer(call(
      Duration::change, {concat({{"routes", proxy, route_seconds}, {backends.begin(), backends.end()}})}));
}

Answer HostClient::await_certificates(const Service& proxy) const {
  return call(Duration::change, {{"certificates", proxy.name, acme_seconds}});
}

Answer HostClient::drain(const Draining& draining) const {
  Words words = {"drain", fmt::format("--wait={}", hosts_.settings.wait_seconds), join(draining.peers, ",")};
  for (const auto& [server, endpoints] : draining.servers) {
    words.push_back(endpoints.empty() ? server : server + "=" + join(endpoints, ","));
  }
  Names tables;
  for (const auto& proxy : draining.next_proxies) tables.insert(backend::route_table_path(proxy));
  return call(Duration::change, {std::move(words), hosts_.generated(tables)});
}

ResumeAnswer HostClient::resume(const Resumption& resumption) const {
  const int seconds = resumption.awaits_checks ? hosts_.settings.wait_seconds : 0;
  Words words = {"resume", std::to_string(seconds)};
  if (resumption.servers != Servers::untouched) {
    words.emplace_back(resumption.servers == Servers::updated ? "updated" : "failed");
  }
  return {call(Duration::change, {std::move(words)})};
}

Answer HostClient::restore_routes(const Words& servers) const {
  return call(Duration::change, {concat({{"restore_routes"}, servers})});
}

Answer HostClient::hand_over(const Words& proxies) const {
  return call(Duration::change,
              {concat({{"hand_over", std::to_string(hosts_.settings.wait_seconds)}, proxies})});
}

Answer HostClient::hold(const std::string& proxy, const Names& patterns) const {
  return call(Duration::change, {concat({{"hold", proxy}, {patterns.begin(), patterns.end()}})});
}

Answer HostClient::end_holds(const std::string& proxy) const {
  return call(Duration::change, {{"end_holds", proxy}});
}

Answer HostClient::await_reload(const std::string& proxy) const {
  return call(Duration::change, {{"await_reload", proxy}});
}

Answer HostClient::give_login(const Service& proxy) const {
  return call(Duration::change, {{"give_login", proxy.name, proxy.marathon_login},
                                 hosts_.secret_files(name(), {proxy.marathon_login})});
}

Answer HostClient::exclude(const Service& proxy, const Names& drained) const {
  const auto seconds = std::to_string(hosts_.settings.wait_seconds);
  return call(
      Duration::change,
      {concat({{"exclude", seconds, proxy.name, proxy.virtual_address}, {drained.begin(), drained.end()}})});
}

}  // namespace herdc::deploy
