#pragma once

#include <map>
#include <string>
#include <string_view>

#include "compiler/model/views.h"

/// The credentials for image registries, which the cluster's `login` blocks declare.
namespace herdc::model {

/// Logins by their registry, as host[:port].
using Logins = std::map<std::string, LoginView>;

/// Returns the host[:port] that starts a canonical reference or the cluster's `registry`.
std::string registry_host(std::string_view reference);

/// Returns all logins of the cluster.
Logins all_logins(const Model& model);

/// Returns the logins that are needed to pull the images of a workload. For an agent pool, returns those of
/// the apps and jobs on its scheduler.
Logins logins_of(const Model& model, DeclId id);

/// Returns the secret with the password of a login.
inline SecretView password_of(const Model& model, LoginView login) {
  return as<SecretView>(model, login.password());
}

}  // namespace herdc::model
