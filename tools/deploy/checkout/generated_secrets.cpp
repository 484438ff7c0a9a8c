#include "tools/deploy/checkout/generated_secrets.h"

#include <fmt/format.h>

#include "tools/deploy/executor/host_client.h"

namespace herdc::deploy {
namespace {

/// Returns the secrets that go to a scheduler or an agent, where herdc cannot look for them.
Names scheduler_secrets(const Deployment& cluster) {
  Names names;
  for (const auto& launcher : cluster.launchers) {
    for (const auto& [name, workload] : launcher.workloads) names.merge(Names(workload.secrets));
  }
  for (const auto& entry : cluster.agent_secrets) names.merge(Names(entry.secrets));
  return names;
}

}  // namespace

Status require_new_secrets(const Names& names, const Hosts& hosts) {
  for (const auto& name : scheduler_secrets(hosts.scope.cluster)) {
    if (names.contains(name)) return Failure{"a scheduler or an agent may already have " + name};
  }

  const auto find = [&](const HostClient& host) { return host.find_secrets(names); };
  for (const auto& [host, answer] : on_each(hosts, hosts.machines(), find)) {
    if (!answer.ok()) return Failure{fmt::format("{} did not answer: {}", host, answer.reason())};
    if (!answer.names.empty()) return Failure{fmt::format("{} already has {}", host, *answer.names.begin())};
  }
  return success();
}

}  // namespace herdc::deploy
