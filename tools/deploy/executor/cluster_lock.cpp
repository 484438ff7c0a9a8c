#include "tools/deploy/executor/cluster_lock.h"

#include "compiler/support/base/text.h"
#include "compiler/support/platform/process.h"
#include "tools/deploy/executor/periodic.h"

namespace herdc::deploy {
namespace {

bool is_stale(const LockReport& holder) {
  return holder.machine == platform::this_process().machine &&
         !platform::is_running(parse_integer(holder.pid).value_or(0));
}

/// Runs an operation that takes the lock. Takes over the lock of a dead process on this machine, or one that
/// --break-lock names. Does so repeatedly, because several that lost their connection may have been waiting
/// for it.
template <class Operation>
auto with_lock(const Overrides& overrides, const Operation& operation) {
  HostClient::Locking locking{};
  Names tried;
  while (true) {
    auto answer = operation(locking);
    const auto& holder = answer.lock_holder;
    const bool may_break = holder && (overrides.broken_locks.contains(holder->token) || is_stale(*holder));
    if (!may_break || !tried.insert(holder->token).second) return answer;
    locking.breakable = holder->token;
  }
}

}  // namespace

bool ClusterLock::lock_first_host(KnownHosts& known, const EventSink& emit) {
  const auto& scope = hosts_.scope;
  if (scope.cluster.hosts.empty()) return true;
  const HostClient host(hosts_, scope.cluster.hosts.front().name);
  if (!scope.hosts.contains(host.name())) known.identify({host.name()});
  if (known.find(host.name()) == nullptr) return true;

  first_host_ = host.name();
  if (is_dry_run_) return true;
  locked_.insert(first_host_);
  const auto answer =
      with_lock(hosts_.scope.overrides, [&](const auto& locking) { return host.lock(locking); });
  return require(first_host_, answer, emit);
}

std::map<std::string, ReportAnswer> ClusterLock::lock_and_probe(const Hosts& hosts,
                                                                HostClient::ProbeMode mode) {
  for (const auto& host : hosts.scope.hosts) {
    if (!is_dry_run_ && hosts.is_machine(host)) locked_.insert(host);
  }
  return on_each(hosts, hosts.scope.hosts, [&](const HostClient& host) {
    if (is_dry_run_) return host.probe(mode);
    return with_lock(hosts.scope.overrides, [&](const auto& locking) { return host.probe(mode, locking); });
  });
}

std::jthread ClusterLock::keep_renewing() const {
  if (first_host_.empty()) return {};
  // A failure may only mean that the host is rebooting. Its next step reports a lock that is really lost.
  return repeat_every(std::chrono::minutes(5), [this] { HostClient(hosts_, first_host_).renew_lock(); });
}

Remarks ClusterLock::release(const std::function<HostClient::Records(const std::string& host)>& records_for) {
  const int interrupts = platform::InterruptCounter::count();
  const auto unlock = [&](const HostClient& host) {
    return host.tolerating(interrupts).unlock(records_for(host.name()));
  };
  auto others = std::exchange(locked_, {});
  const bool has_first = others.erase(first_host_) > 0;
  auto answers = on_each(hosts_, others, unlock);
  if (has_first) answers[first_host_] = unlock({hosts_, first_host_});

  Remarks notes;
  for (const auto& [host, answer] : answers) {
    if (answer.ok()) continue;
    notes.emplace_back(host, "the lock was not released, or the result of the deployment was not stored: " +
                                 answer.reason());
  }
  return notes;
}

}  // namespace herdc::deploy
