#pragma once

#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/environment.h"
#include "tools/deploy/planner/history.h"
#include "tools/deploy/planner/snapshot.h"

namespace herdc::deploy {

/// The last deployments that this user has made on this machine, with their sources. No host can change them,
/// so a rollback trusts them. They are in `$XDG_STATE_HOME/herdc/deployments`, which only the user can read.
class LocalHistory {
 public:
  static constexpr std::size_t max_entries = 30;

  /// Selects the history of `cluster`. Each environment and each project has its own.
  LocalHistory(const Deployment& cluster, const platform::Environment& environment);

  /// Returns the entries, or none if they cannot be read.
  History entries() const;
  /// Returns the sources of one of the `entries`.
  Result<Snapshot> sources(const HistoryEntry& entry) const;
  /// Adds an entry, and deletes those beyond `max_entries`.
  Status add(const HistoryEntry& entry, const Snapshot& sources) const;

  /// Returns the deployment record after the last deployment, or "". The playbook's own_record.py shares it.
  std::string record() const;
  /// Replaces the result of `record`.
  Status keep_record(const std::string& text) const;

  /// Returns the digest by which the history on the hosts tells versions apart. If there are private files,
  /// it depends on a key of this machine, so that a host cannot test guesses of their contents.
  std::string digest_of(const Snapshot& sources) const;

 private:
  /// Returns a random string, which is always the same if it can be stored.
  std::string secret_key() const;
  Status create_directory() const;
  platform::Destination file_of(const HistoryEntry& entry) const;

  Result<std::string> directory_;
};

}  // namespace herdc::deploy
