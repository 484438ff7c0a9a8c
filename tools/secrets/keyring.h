#pragma once

#include "compiler/support/platform/environment.h"
#include "tools/secrets/vault.h"

namespace herdc::remote {

/// The variable that holds the key of a secrets file.
inline constexpr const char* key_variable = "HERD_VAULT_KEY";

/// The keys and vault passwords to which this process has access.
class Keyring {
 public:
  /// See `SecretSettings::vault_password_files`.
  Keyring(std::vector<std::string> password_files, const platform::Environment& environment)
      : password_files_(std::move(password_files)), environment_(environment) {}

  /// Returns the passwords from the options and from Ansible's variables. Runs each program only once.
  const Result<std::vector<std::string>>& passwords();

  /// Returns the contents of `key_variable` and of the files of the keys `ids`, by their origins.
  std::map<std::string, std::string> keys(const std::set<std::string>& ids) const;

  /// Returns the file of a key in the user's configuration directory, for messages.
  std::string path_of(const std::string& id) const;

  /// Returns the files in the directories of the keys that contain `key`, however it has reached herdc: those
  /// that have its ID as their name, or else all others.
  std::vector<std::string> files_of(const VaultKey& key) const;

  /// Creates a random key for an environment, and returns once it is on the disk. Fails if it would be in
  /// `project`.
  Result<VaultKey> create_key(const std::string& project, const std::string& environment_name) const;

 private:
  std::vector<std::string> password_files_;
  const platform::Environment& environment_;
  std::optional<Result<std::vector<std::string>>> passwords_;
};

}  // namespace herdc::remote
