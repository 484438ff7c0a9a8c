#include "tools/deploy/executor/identities.h"

#include <fmt/format.h>

#include "compiler/formats/artifact/advice.h"
#include "compiler/support/base/text.h"

namespace herdc::deploy {
namespace {

std::string explain_failure(const std::string& host, const Answer& answer) {
  if (const auto& lock = answer.lock_holder) {
    return artifact::advice(
        "another deployment is in progress: {}@{} (process {}) since {}; if it is no longer running, pass "
        "`--break-lock {}`",
        lock->user, lock->machine, lock->pid, lock->since, lock->token);
  }
  if (answer.is_claimable) {
    return artifact::advice(
        "{}\nIf it is the right machine, `--take-over {}` claims it, and restarts nothing.", answer.reason(),
        host);
  }
  return answer.reason();
}

bool require_architecture(const Deployment::Host& host, const IdentityReport& identity,
                          const EventSink& emit) {
  if (host.is_retired || identity.architecture.empty() || identity.architecture == host.architecture) {
    return true;
  }
  const auto message = fmt::format("this host is {}, but the `architecture` of {} is {}",
                                   identity.architecture, host.group, host.architecture);
  emit(Event::error(message).on(host.name));
  return false;
}

/// Returns the addresses of a report that are safe in a command line. runtime/prepare/isolation.sh validates
/// them, and needs one more than it accepts to report an excess.
Names addresses_in(const IdentityReport& identity) {
  constexpr std::size_t max_count = 257, max_length = 39;
  Names addresses;
  for (const auto& text : identity.addresses) {
    const bool is_plain = !text.empty() && text.find_first_not_of("0123456789abcdef.:") == std::string::npos;
    if (is_plain && text.size() <= max_length && addresses.size() < max_count) addresses.insert(text);
  }
  return addresses;
}

/// Returns the hosts whose addresses the isolation needs.
Names isolated_machines(const Deployment& cluster) {
  Names machines;
  for (const auto& host : cluster.hosts) {
    if (cluster.has_isolation && !host.is_retired) machines.insert(host.name);
  }
  return machines;
}

}  // namespace

bool require(const std::string& host, const Answer& answer, const EventSink& emit) {
  if (!answer.ok() && !was_interrupted()) {
    auto error = Event::error(explain_failure(host, answer)).on(host);
    error.is_unreachable = answer.is_unreachable;
    emit(error);
  }
  return answer.ok();
}

Event warning_about(const std::string& host, const std::string& consequence, const Answer& answer) {
  auto warning = Event::warning(consequence, answer.reason()).on(host);
  warning.is_unreachable = answer.is_unreachable;
  return warning;
}

std::optional<Identities> identify_hosts(const Hosts& hosts, const EventSink& emit, const Names& dispensable,
                                         const Names& lost) {
  auto machines = hosts.scope.hosts;
  std::erase_if(machines, [&](const auto& host) { return !hosts.is_machine(host); });
  if (!machines.empty()) emit(Event::phase("Connect to " + count_noun(machines.size(), "host")));

  Identities identities;
  bool is_valid = true;
  for (const auto& [host, answer] : on_each(hosts, machines, &HostClient::identify)) {
    const bool is_retired = hosts[host].is_retired;
    const bool may_fail =
        lost.contains(host) ? answer.is_unreachable : is_retired || dispensable.contains(host);
    if (is_retired && answer.ok() && answer.identity.is_new) {
      const auto note =
          fmt::format("note: {} is retired; you can delete it from `hosts` and `retired`", host);
      emit(Event::finding(note).on(host));
      identities[host] = answer.identity;
    } else if (!answer.ok() && !was_interrupted() && may_fail) {
      const auto consequence =
          fmt::format("continuing without {}{}", host, is_retired ? ", so nothing is removed from it" : "");
      emit(warning_about(host, consequence, answer));
    } else if (require(host, answer, emit) && require_architecture(hosts[host], answer.identity, emit)) {
      identities[host] = answer.identity;
    } else {
      is_valid = false;
    }
  }
  return is_valid ? std::optional(std::move(identities)) : std::nullopt;
}

const IdentityReport* KnownHosts::find(const std::string& host) const {
  const auto found = identities_.find(host);
  return found == identities_.end() ? nullptr : &found->second;
}

Names KnownHosts::other_machines() const {
  Names others;
  for (const auto& host : hosts_.scope.cluster.hosts) {
    if (hosts_.keeps_records(host.name) && !hosts_.scope.hosts.contains(host.name)) others.insert(host.name);
  }
  return others;
}

Names KnownHosts::find_reachable(Names machines) {
  std::erase_if(machines, [&](const auto& host) { return hosts_.scope.absent.contains(host); });
  auto unknown = machines;
  std::erase_if(unknown, [&](const auto& host) { return find(host) != nullptr; });
  identify(unknown);
  std::erase_if(machines, [&](const auto& host) { return find(host) == nullptr; });
  return machines;
}

std::map<std::string, Names> KnownHosts::find_addresses() {
  std::map<std::string, Names> addresses;
  for (const auto& host : find_reachable(isolated_machines(hosts_.scope.cluster))) {
    addresses[host] = addresses_in(*find(host));
  }
  return addresses;
}

std::map<std::string, Names> query_addresses(const Hosts& hosts) {
  auto machines = isolated_machines(hosts.scope.cluster);
  std::erase_if(machines, [&](const auto& host) { return !hosts.scope.hosts.contains(host); });
  std::map<std::string, Names> addresses;
  for (const auto& [host, answer] : on_each(hosts, machines, &HostClient::identify)) {
    if (answer.ok()) addresses[host] = addresses_in(answer.identity);
  }
  return addresses;
}

void KnownHosts::identify(Names others) {
  std::erase_if(others, [&](const auto& host) { return tried_.contains(host); });
  tried_.insert(others.begin(), others.end());
  for (const auto& [host, answer] : on_each(hosts_, others, &HostClient::identify)) {
    if (answer.ok()) {
      identities_[host] = answer.identity;
      continue;
    }
    const auto consequence =
        fmt::format("continuing without {}, which was not locked and may know of a later deployment", host);
    emit_(warning_about(host, consequence, answer));
  }
}

}  // namespace herdc::deploy
