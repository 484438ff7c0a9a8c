#pragma once

#include "tools/deploy/executor/rollout/progress.h"

/// Finds out who the hosts are, before anything is sent to them.
namespace herdc::deploy {

/// The results of `identify`, by host.
using Identities = std::map<std::string, IdentityReport>;

/// Verifies SSH, sudo and the owner of each machine in the scope. Sends no secret, and changes nothing.
///
/// Returns their reports, or std::nullopt after an error event for each host that must not be deployed to. A
/// host that is retired or `dispensable` causes only a warning, and gets no report. A host in `lost` is left
/// out only if it cannot be reached at all. A host whose retirement is complete `is_new`.
std::optional<Identities> identify_hosts(const Hosts& hosts, const EventSink& emit,
                                         const Names& dispensable = {}, const Names& lost = {});

/// Returns a warning that has the `consequence` of a failed answer of `host`, and then its reason.
Event warning_about(const std::string& host, const std::string& consequence, const Answer& answer);

/// The identities of the hosts in the scope, and of those outside it that the command has needed so far.
class KnownHosts {
 public:
  KnownHosts(const Hosts& hosts, Identities identities, const EventSink& emit)
      : hosts_(hosts), emit_(emit), identities_(std::move(identities)) {}

  const Identities& all() const { return identities_; }
  /// Returns null if the host has not been identified.
  const IdentityReport* find(const std::string& host) const;

  /// Returns the hosts outside the scope that may keep records.
  Names other_machines() const;
  /// Identifies hosts outside the scope, each only once. A failure is a warning, because they may be down, or
  /// may not belong to this deployment yet.
  void identify(Names others);
  /// Returns those of `machines` that answer and belong to this deployment. Identifies them if necessary.
  Names find_reachable(Names machines);
  /// Returns `Scope::reported_addresses`. With `isolation`, that identifies the hosts outside the scope.
  std::map<std::string, Names> find_addresses();

 private:
  const Hosts& hosts_;
  const EventSink& emit_;
  Identities identities_;
  Names tried_;
};

/// Returns `Scope::reported_addresses` for the hosts of the scope that answer. Contacts none without
/// `isolation`.
std::map<std::string, Names> query_addresses(const Hosts& hosts);

/// Returns whether an operation has succeeded. If not, emits an error unless the user has interrupted it.
bool require(const std::string& host, const Answer& answer, const EventSink& emit);

/// Calls `require` for each answer, and returns whether all have succeeded.
template <class Type>
bool require_all(const std::map<std::string, Type>& answers, const EventSink& emit) {
  bool are_ok = true;
  for (const auto& [host, answer] : answers) are_ok &= require(host, answer, emit);
  return are_ok;
}

}  // namespace herdc::deploy
