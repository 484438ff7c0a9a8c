#pragma once

#include <string>
#include <vector>

#include "compiler/support/base/json.h"

/// The history of commands, which the hosts keep. Hosts are not trusted, so `merge_logs` validates the
/// times and the digests. The other strings may contain anything.
namespace herdc::deploy {

/// One command that has changed the cluster, or has tried to.
struct HistoryEntry {
  std::string id;  ///< when the command started: "2026-12-29T10:15:30.123Z"
  std::string user, machine, command;
  std::string commit = {};    ///< empty without git
  bool is_modified = false;   ///< the working tree differed from the commit
  std::string result = {};    ///< "succeeded", "failed" or "interrupted"; empty until the command has ended
  std::string sources = {};   ///< for a deployment with changes, the result of `LocalHistory::digest_of`
  bool is_partial = false;    ///< the deployment left out hosts or services
  std::string restores = {};  ///< for a rollback, the `id` of the deployment that it repeats
  /// For a deployment whose steps have succeeded, its judgement: "healthy" or "unhealthy".
  std::string health = {};

  bool has_succeeded() const { return result == "succeeded"; }
};

/// Oldest first.
using History = std::vector<HistoryEntry>;

/// Returns the object that is one line of a log; see `merge_logs`.
json::Value to_json(const HistoryEntry& entry);

/// Combines the logs of several hosts, each of which has one `to_json` per line. Skips damaged lines, and
/// those beyond the number that a host keeps.
History merge_logs(const std::vector<std::string>& logs);

/// Returns the deployment that `herdc rollback` repeats: after a failure the last successful one, and
/// otherwise the one before it with other sources. Each further rollback goes further back. May return null.
const HistoryEntry* previous_deployment(const History& history);

/// Returns the entries whose `id` starts with `prefix`, which must at least be a date.
std::vector<const HistoryEntry*> entries_at(const History& history, const std::string& prefix);

/// Returns the last deployment that had changes, even if it has failed, or null.
const HistoryEntry* last_deployment(const History& history);

/// Returns the last successful deployment of an unmodified commit, or null.
const HistoryEntry* deployment_of(const History& history, const std::string& commit);

/// Tests whether `id` is a plausible result of `previous_deployment` for a history that contains `own`:
/// either there has been no other deployment since, or one has replaced the last version in `own`.
bool can_be_previous(const History& own, const std::string& id);

}  // namespace herdc::deploy
