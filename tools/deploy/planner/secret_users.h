#pragma once

#include "tools/deploy/planner/draft.h"

/// Keeps a partial deployment from giving a new value of a secret to only some of its users.
namespace herdc::deploy {

/// Returns the copies of the `delivered` secrets that `scope` does not update, by host. For a secret that a
/// scheduler stores for an excluded app or job, also returns the others, which show whether it changes.
std::map<std::string, std::vector<SecretCopy>> copies_to_compare(const Scope& scope, const Names& delivered);

/// Refuses the deployment if an excluded user would keep another value of a secret than the selected ones.
void guard_secret_users(Draft& draft);

}  // namespace herdc::deploy
