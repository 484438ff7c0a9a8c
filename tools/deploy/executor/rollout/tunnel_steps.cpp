// The steps that switch the encryption on and off. Each part runs on all hosts before the next one starts, so
// that no host sends what another one does not accept.

#include "tools/deploy/executor/rollout/steps.h"

namespace herdc::deploy {
namespace {

Names hosts_of_batch(const Batch& batch) {
  Names hosts;
  for (const auto* step : batch) hosts.insert(step->host);
  return hosts;
}

/// Fails the deployment for each answer that is no success. Returns whether the deployment may continue.
template <class Type>
bool require_part(const std::map<std::string, Type>& answers, const Step& step, Rollout& rollout) {
  for (const auto& [host, answer] : answers) {
    if (answer.ok()) continue;
    if (answer.is_lost()) rollout.progress.abandon(host);
    rollout.progress.fail(Step{step.work, host, step.action}, answer);
  }
  return !rollout.progress.must_stop();
}

}  // namespace

void run_batch(const Encrypt&, const Batch& batch, Rollout& rollout) {
  const auto& hosts = rollout.hosts;
  const auto& scope = hosts.scope;
  const Step& first = *batch.front();
  for (const auto* step : batch) rollout.progress.begin(*step);

  // A retired host takes part while it has a key, because it may still have to hand its work over.
  Names reachable;
  std::map<std::string, std::string> keys;
  for (const auto& host : scope.cluster.hosts) {
    if (scope.hosts.contains(host.name) || scope.locked.contains(host.name)) reachable.insert(host.name);
    if (!host.is_retired || !scope.absent.contains(host.name)) keys[host.name] = "";
  }
  const auto answers = on_each(hosts, reachable, &HostClient::read_public_key);
  if (!require_part(answers, first, rollout)) return;

  const auto changed = hosts_of_batch(batch);
  Names members, awaited = changed;
  for (const auto& [host, answer] : answers) {
    if (answer.text.empty()) continue;
    keys[host] = answer.text;
    members.insert(host);
    if (!hosts[host].is_retired) awaited.insert(host);
  }
  // Hosts that disagree about the keys or the routes cannot talk to each other, so one interrupt lets those
  // two parts finish.
  const auto set_peers = [&](const HostClient& host) { return host.tolerating(1).set_peers(keys); };
  const auto await_handshakes = [&](const HostClient& host) { return host.await_handshakes(awaited); };
  const auto route_peers = [](const HostClient& host) { return host.tolerating(1).route_peers(); };
  if (require_part(on_each(hosts, members, set_peers), first, rollout) &&
      require_part(on_each(hosts, changed, await_handshakes), first, rollout) &&
      require_part(on_each(hosts, changed, route_peers), first, rollout)) {
    run_steps(batch, rollout);
  }
}

Outcome run(const Encrypt&, const Attempt& attempt) {
  return Outcome::of(attempt.host.drop_cleartext());
}

void run_batch(const Decrypt&, const Batch& batch, Rollout& rollout) {
  const auto changed = hosts_of_batch(batch);
  for (const auto* step : batch) rollout.progress.begin(*step);
  // As when the routes are added, one interrupt lets that part finish.
  const auto unroute_peers = [](const HostClient& host) { return host.tolerating(1).unroute_peers(); };
  if (require_part(on_each(rollout.hosts, changed, &HostClient::accept_cleartext), *batch.front(), rollout) &&
      require_part(on_each(rollout.hosts, changed, unroute_peers), *batch.front(), rollout)) {
    run_steps(batch, rollout);
  }
}

Outcome run(const Decrypt&, const Attempt& attempt) {
  return Outcome::of(attempt.host.delete_tunnel());
}

Outcome run(const RevokeKeys&, const Attempt& attempt) {
  const auto& scope = attempt.rollout.hosts.scope;
  std::map<std::string, std::string> keys;
  for (const auto& host : scope.cluster.hosts) {
    if (!host.is_retired) keys[host.name] = "";
  }
  return Outcome::of(attempt.host.set_peers(keys));
}

}  // namespace herdc::deploy
