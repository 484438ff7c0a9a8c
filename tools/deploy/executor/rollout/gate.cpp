#include "tools/deploy/executor/rollout/gate.h"

#include "compiler/formats/artifact/advice.h"

#include <fmt/format.h>

#include <algorithm>

namespace herdc::deploy {
namespace {

struct Member {
  std::string problem;  ///< empty if it is healthy
  bool is_leader = false;
  bool is_broken = false;   ///< see `ServiceReport::broken`
  bool is_failing = false;  ///< it is neither healthy nor in its first start
};

Member inspect_member(const HostClient& host, const Deployment::Service& service) {
  const auto answer = host.member_status(service);
  const auto& line = answer.service;
  if (!line) return {fmt::format("cannot check the member on {}: {}", host.name(), answer.reason())};
  if (line->running && line->is_healthy()) return {.problem = "", .is_leader = line->leader};
  return {.problem = fmt::format("the member on {} is {}", host.name(), line->health),
          .is_broken = line->broken,
          .is_failing = line->health != "starting"};
}

}  // namespace

std::string find_gate_objection(const Hosts& hosts, const Stage& stage, const Step& step) {
  const auto* update = step.as<UpdateService>();
  if (update == nullptr || !update->stops) return "";
  const auto& service = *update->service;
  if (!service.has_builtin_gate || hosts.scope.is_among(service.name, hosts.scope.overrides.skipped_gates)) {
    return "";
  }

  const auto members = on_each(hosts, {service.hosts.begin(), service.hosts.end()},
                               [&](const HostClient& host) { return inspect_member(host, service); });
  // The update of a broken member may be the repair of all. One that has only just begun to fail its check
  // may be waiting for an election, unless it already failed when the plan was made.
  const auto& own = members.at(step.host);
  if (own.is_broken || (own.is_failing && update->is_urgent)) return "";
  for (const auto& [host, member] : members) {
    if (host != step.host && !member.problem.empty()) {
      return member.problem + "; if it is permanently lost, pass " +
             artifact::command_line({"--skip-gate=" + service.name});
    }
  }
  for (const auto& other : stage) {
    const bool is_pending =
        other.is<UpdateService>() && other.stopped_service() == &service && !other.is_done;
    if (own.is_leader && is_pending && !members.at(other.host).is_leader) {
      return "it is the leader, which is updated after " + other.host;
    }
  }
  return "";
}

}  // namespace herdc::deploy
