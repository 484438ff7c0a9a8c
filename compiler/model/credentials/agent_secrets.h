#pragma once

#include <string>
#include <vector>

#include "compiler/model/secret_outputs.h"
#include "compiler/model/views.h"

/// The secrets that provision.sh installs on agents, for apps and for the agents themselves.
namespace herdc::model {

/// The directory on an agent whose config.json has the logins of the registries, in Docker's format.
inline constexpr const char* agent_docker_directory = "/var/lib/herd/agent/docker";

/// One use of a secret.
struct SecretUse {
  SecretView secret;
  std::string variable;  ///< the environment variable that holds it; empty for a file
  Span span;
};

/// The logins that Mesos masters give their agents, with the outputs `agent_secret` and `api_secret`.
struct AgentLogins {
  SecretOutput password;   ///< of the principal `agent`
  SecretOutput api_login;  ///< `user:password` that the HTTP API of an agent requires
};

AgentLogins agent_logins(const Model& model, SlavesView pool);

/// Returns the uses in `secrets` and `env` of an app or a pool, except for secrets that Marathon stores. A
/// pool also uses its `agent_logins`, and the passwords of the registries that it pulls from.
std::vector<SecretUse> secret_uses(const Model& model, const Declaration& owner);

/// Returns the directory on the agents that holds the app's `secrets/`, `config/` and `environment`.
std::string secret_directory(AppView app);

/// The secrets that the agents of one pool need for one app, or for themselves. An app with a `config` has a
/// delivery even if it has no secret, and the same agents receive its files.
struct SecretDelivery {
  DeclId pool;
  AppView app;  ///< absent for the pool's own secrets
  std::vector<SecretUse> uses;
  std::vector<HostId> hosts;  ///< empty if all hosts of the pool need them
};

/// Returns the deliveries of all pools, followed by those of all apps. An agent receives the secrets of an
/// app only if it can run that app.
std::vector<SecretDelivery> secret_deliveries(const Model& model);

}  // namespace herdc::model
