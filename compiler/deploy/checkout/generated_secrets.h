#pragma once

#include "compiler/deploy/executor/hosts.h"

/// Creating the files of the secrets with `generate`. A second value would lock the services out of their
/// data, and a value that nobody keeps would do the same later. So a secret is generated only on a person's
/// machine, and only if no host can have it.
namespace herdc::deploy {

using SecretSources = std::map<std::string, Deployment::Secret>;

/// Removes the secrets that have neither a file nor a variable from `sources`, and returns them.
SecretSources take_missing_secrets(SecretSources& sources, const remote::SecretSettings& settings,
                                   const platform::Environment& environment);

/// Returns the failure for `missing` secrets that are not generated because of `reason`.
Failure refuse_generation(const SecretSources& missing, std::string_view reason);

/// Fails unless each host of the cluster, also outside the scope, confirms that it has none of the secrets.
Status require_new_secrets(const SecretSources& missing, const Hosts& hosts);

/// Writes a random value to the file of a secret, which only its owner can read. Makes git ignore its
/// directory if that is new. Fails if git would not ignore the file.
Status generate_secret(const Deployment::Secret& source, const remote::SecretSettings& settings,
                       platform::Environment& environment);

}  // namespace herdc::deploy
