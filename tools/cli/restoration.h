#pragma once

#include "tools/cli/remote.h"
#include "tools/deploy/checkout/ancestry.h"
#include "tools/deploy/checkout/builds.h"

/// What `herdc rollback` passes to `herdc deploy`.
namespace herdc::cli {

/// The earlier version that a rollback deploys, with the secrets of today.
struct Restoration {
  deploy::HistoryEntry entry;                   ///< of the rollback
  deploy::Ancestry ancestry;                    ///< of the current version
  std::vector<deploy::Deployment::Host> hosts;  ///< of the current version
  /// The sources of all secrets of the current version.
  std::map<std::string, deploy::Deployment::Secret> secrets;
  /// Those of the current version, so that a key that was removed stays invalid.
  std::optional<std::string> signers;
  deploy::EarlierBuilds builds;
};

/// Deploys `project` with the images that are recorded for it, and those of the present library. Writes no
/// file that git tracks. Returns the exit status.
int deploy_restored(Project& project, const Restoration& restoration, Remote& remote, const Options& options,
                    Environment& environment);

}  // namespace herdc::cli
