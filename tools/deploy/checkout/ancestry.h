#pragma once

#include "compiler/support/platform/environment.h"
#include "tools/deploy/executor/revisions.h"
#include "tools/deploy/planner/snapshot.h"

/// The check that a deployment descends from the one that it replaces. runtime/scripts/ancestry.sh has the
/// rules, because the playbook applies them too.
namespace herdc::deploy {

/// The checkout that supplies the secrets. Except in a rollback, that is also the one which is deployed.
struct Ancestry {
  std::string root;                          ///< of the project
  Names inputs;                              ///< its files, relative to `root`
  bool is_checked = true;                    ///< `check_ancestry` of the cluster
  Words replaced = {};                       ///< --replace
  std::optional<std::string> restored = {};  ///< in a rollback, the commit that is deployed, or ""
  bool is_dry_run = false;
  bool needs_only_verdict = false;  ///< leaves the `NextRevision` empty, which saves most of the time
};

/// Describes the project at `root`, whose `snapshot` has been compiled to `model`.
Ancestry ancestry_of(const std::string& root, const Snapshot& snapshot, const model::Model& model);

/// Compares the checkout with the `deployed` revisions. A failure is the refusal, or an error of git.
Result<NextRevision> check_ancestry(const Ancestry& ancestry, const Words& deployed,
                                    platform::Environment& environment);

/// Returns the commit of the repository at `root` that has the files of the `deployed` revisions, even if
/// they were committed after their deployment. Returns "" if there is none, and after a rollback to another
/// commit.
std::string find_deployed_commit(const std::string& root, const Words& deployed,
                                 platform::Environment& environment);

}  // namespace herdc::deploy
