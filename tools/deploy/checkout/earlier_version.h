#pragma once

#include "tools/deploy/executor/local_history.h"

/// Finds the sources of an earlier deployment. They determine what runs as root on every host, and which host
/// receives which secret, so they come from git or from the local history, and no host can select them.
namespace herdc::deploy {

/// Returns the entry of `own`, the local history, that a rollback repeats. `wanted` is a prefix for
/// `entries_at`, or "" for the previous deployment in `history`, which is that of the hosts.
///
/// Fails unless `own` confirms that choice. The error names the commit to pass instead, if the repository at
/// `root` has it.
Result<HistoryEntry> find_own_entry(const std::string& wanted, const History& history, const History& own,
                                    const std::string& root, platform::Environment& environment);

/// Returns the sources of the entry of `history` that `prefix` selects. Fails unless `local` has them.
Result<Snapshot> find_sources(const History& history, const std::string& prefix, const LocalHistory& local);

/// A commit, with the entries that its deployment has added to herd.lock, and that were committed afterwards.
struct CommittedVersion {
  std::unique_ptr<FileSystem> files;    ///< their herd.lock has the missing pins and the project ID
  std::vector<sema::Lock> later_locks;  ///< may have the missing builds; oldest first
};

/// Opens the project at `root` as it is in `commit`, with the private files of `current`, which no commit
/// has. `notes` is for `platform::open_revision`.
Result<CommittedVersion> open_commit(const std::string& root, const std::string& commit,
                                     const Snapshot& current, std::vector<std::string>& notes,
                                     platform::Environment& environment);

/// Returns the sources of the last local deployment, if it was made from uncommitted changes to `commit`.
std::optional<Snapshot> uncommitted_deployment(const LocalHistory& local, const std::string& commit);

/// Fails if `earlier` has a host that is not in service in `present`, unless `allowed` names it.
Status require_present_hosts(const std::vector<Deployment::Host>& earlier,
                             const std::vector<Deployment::Host>& present,
                             const std::vector<std::string>& allowed);

}  // namespace herdc::deploy
