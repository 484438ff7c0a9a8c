#include "compiler/deploy/executor/gate.h"

#include <fmt/format.h>

#include <algorithm>

namespace herdc::deploy {
namespace {

struct Member {
  std::string problem;  ///< empty if it is healthy
  bool is_leader = false;
};

Member inspect_member(const Hosts& hosts, const Traffic& traffic, const std::string& host,
                      const std::string& service) {
  const auto answer = traffic.call(host, {"member", hosts.release(host), service});
  const auto* line = answer.report.find(Report::Kind::service);
  if (line == nullptr) return {fmt::format("cannot check the member on {}: {}", host, answer.reason())};
  if (line->running && line->is_healthy()) return {"", line->leader};
  return {fmt::format("the member on {} is {}", host, line->health)};
}

}  // namespace

std::string find_gate_objection(const Hosts& hosts, const Traffic& traffic, const Stage& stage,
                                const Step& step) {
  if (step.kind != Step::Kind::service || !step.stops) return "";
  const auto& service = *hosts.scope.cluster.find_service(step.name);
  if (!service.has_builtin_gate || std::ranges::count(hosts.settings.service_options, "--force") > 0) {
    return "";
  }

  std::map<std::string, Member> members;
  for (const auto& host : service.hosts) members[host] = {};  // so that the threads do not insert
  platform::for_each_concurrently(service.hosts.size(), hosts.settings.parallel, [&](std::size_t i) {
    members.at(service.hosts[i]) = inspect_member(hosts, traffic, service.hosts[i], service.name);
  });
  // A member that was already unhealthy in the plan skips the gate, because the update may be the fix. One
  // that has become unhealthy since does not, because it may only be waiting for another member.
  const auto& own = members.at(step.host);
  if (!own.problem.empty() && step.is_urgent) return "";
  for (const auto& [host, member] : members) {
    if (host != step.host && !member.problem.empty()) {
      return member.problem + "; if it is permanently lost, pass --service-option=--force";
    }
  }
  for (const auto& other : stage) {
    if (own.is_leader && other.kind == step.kind && other.stops && !other.is_done &&
        !members.at(other.host).is_leader) {
      return "it is the leader, which is updated after " + other.host;
    }
  }
  return "";
}

}  // namespace herdc::deploy
