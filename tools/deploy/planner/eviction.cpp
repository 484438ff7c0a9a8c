#include "tools/deploy/planner/eviction.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

namespace herdc::deploy {
namespace {

bool covers_everything(const Scope& scope) {
  return !scope.is_limited() && scope.only.empty();
}

/// Returns the recorded secrets of the hosts that `cluster` lacks.
std::map<std::string, Names> evicted_hosts(const Deployment& cluster, const Record& record) {
  auto evicted = record.secrets;
  for (const auto& host : cluster.hosts) evicted.erase(host.name);
  return evicted;
}

bool is_same_machine(const Deployment::Host& one, const Deployment::Host& other) {
  return one.address == other.address && one.ssh.host == other.ssh.host && one.ssh.port == other.ssh.port &&
         one.ssh.jump_host == other.ssh.jump_host && one.ssh.is_local == other.ssh.is_local;
}

}  // namespace

void note_evictions(Draft& draft) {
  auto& notes = draft.plan.notes;
  for (const auto& [host, secrets] : evicted_hosts(draft.scope.cluster, draft.record)) {
    if (!secrets.empty()) {
      notes.emplace_back(
          host, fmt::format("it has left the source; unless you trust it, rotate the secrets that it had: {}",
                            fmt::join(secrets, ", ")));
    }
    if (!covers_everything(draft.scope)) {
      notes.emplace_back(host, "its eviction is complete only after a deployment of all hosts and services");
    }
  }
}

void record_secrets(const Scope& scope, const Plan& plan, Record& record) {
  if (covers_everything(scope) && std::ranges::all_of(plan.stages | std::views::join, &Step::is_done)) {
    for (const auto& [host, secrets] : evicted_hosts(scope.cluster, record)) record.secrets.erase(host);
  }
  for (const auto& host : scope.cluster.hosts) {
    record.secrets[host.name].merge(scope.cluster.secrets_on(host));
  }
}

bool was_deployed_to(const std::string& host, const std::map<std::string, Record>& records) {
  const Record* latest = nullptr;
  for (const auto& [keeper, record] : records) {
    if (keeper == host && records.size() > 1) continue;
    if (latest == nullptr || record.serial > latest->serial) latest = &record;
  }
  return latest != nullptr && latest->secrets.contains(host);
}

Names former_hosts(const std::vector<Deployment::Host>& earlier,
                   const std::vector<Deployment::Host>& present) {
  Names former;
  for (const auto& host : earlier) {
    const auto now = std::ranges::find(present, host.name, &Deployment::Host::name);
    if (now == present.end() || !is_same_machine(host, *now) || (now->is_retired && !host.is_retired)) {
      former.insert(host.name);
    }
  }
  return former;
}

}  // namespace herdc::deploy
