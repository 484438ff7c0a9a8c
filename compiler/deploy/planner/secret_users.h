#pragma once

#include "compiler/deploy/planner/draft.h"

/// Keeps a partial deployment from giving a new value of a secret to only some of its users.
namespace herdc::deploy {

/// Returns the copies that `scope` does not update of the secrets that it delivers, by host.
std::map<std::string, std::vector<SecretCopy>> excluded_copies(const Scope& scope, const Names& delivered);

/// Refuses the deployment if a host has reported `outdated_copies`.
void guard_secret_users(Draft& draft);

}  // namespace herdc::deploy
