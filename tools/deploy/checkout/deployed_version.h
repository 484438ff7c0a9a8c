#pragma once

#include "tools/deploy/checkout/checkout.h"
#include "tools/deploy/executor/local_history.h"
#include "tools/deploy/executor/session.h"

/// The checks of `herdc plan` in a deployment. The hosts keep no sources, so the deployed version must be on
/// this machine.
namespace herdc::deploy {

/// The version that is being deployed.
struct NewVersion {
  const Checkout& checkout;
  const Snapshot& sources;  ///< of `checkout`
  const Target& target;
  const Scope& scope;
};

/// Compares `next` with the deployed version, which is the last deployment in `local` or else a commit.
/// Returns the findings other than the conflicts of the ledger, or a note if there is nothing to compare
/// with.
///
/// A host can select the version, and so hide or invent a finding. The version is only compiled, and never
/// run.
std::vector<Finding> check_change(const NewVersion& next, const DeployedVersion& deployed,
                                  const LocalHistory& local, Environment& environment);

/// Returns this machine's copy of the deployment record, or "". An earlier herdc has kept only the sources of
/// its deployments, so the last complete one then stands in for it.
std::string find_own_record(const Checkout& checkout, const LocalHistory& local);

}  // namespace herdc::deploy
