#pragma once

#include <memory>

#include "compiler/support/platform/subprocess.h"
#include "tools/lock/settings.h"
#include "tools/secrets/secrets.h"

namespace herdc::pin {

/// The `login` blocks of a project, for the requests that this machine sends with skopeo. A password is read
/// only when it is needed, and is never an argument of a program.
class RegistryLogins {
 public:
  RegistryLogins(remote::SecretSettings settings, Environment& environment)
      : settings_(std::move(settings)), environment_(environment) {}

  /// Adds the logins of a cluster. The first one for a registry counts.
  void add(const model::Model& model);

  /// Returns skopeo's options for a request about a canonical reference. If its password is not available,
  /// prints a warning and returns none, so that skopeo uses the credentials of `docker login`.
  std::vector<std::string> skopeo_options(std::string_view reference);

  /// Returns a command that prints the archive of the image that was pushed as `reference`, and verifies its
  /// `digest`.
  std::vector<std::string> export_command(const std::string& reference, const std::string& digest,
                                          const std::string& architecture);

  /// Returns the sources of all passwords, by the name of their secret.
  std::map<std::string, backend::Deployment::Secret> password_sources() const;

  /// Logs in to each registry with `secrets`. Fails if one rejects the credentials, and prints a warning if
  /// one cannot be asked, because only the hosts may be able to reach it. Later requests use the same
  /// passwords.
  Status verify(const remote::Secrets& secrets);

 private:
  struct Login {
    std::string username, secret;
    backend::Deployment::Secret source;
    std::optional<std::string> password = {};              ///< from `verify`
    std::optional<std::vector<std::string>> options = {};  ///< the result of `skopeo_options`
  };
  std::string auth_file(const std::string& registry);

  const remote::SecretSettings settings_;
  Environment& environment_;
  std::map<std::string, Login> logins_;  ///< by registry
  std::optional<platform::TemporaryDirectory> directory_;
};

}  // namespace herdc::pin
