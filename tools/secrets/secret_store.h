#pragma once

#include "compiler/support/platform/disk.h"
#include "tools/secrets/keyring.h"
#include "tools/secrets/secrets.h"

namespace herdc::remote {

/// Decrypts and changes the secrets file of one environment. No failure contains a value or a key.
///
/// One key must decrypt all values of the file, and must not be that of another environment. Otherwise a
/// branch could paste a secret of production into the file of staging, and have it deployed there. The other
/// files of the project and the `KeyNote` show whose key it is.
///
/// A new key is on the disk before any value needs it, and the file is replaced atomically. So a process that
/// is killed loses nothing.
class SecretStore {
 public:
  enum class Access { read, write };

  /// Reads the file in the directory `project`; a missing one has no values. With `Access::write`, waits for
  /// other writers, and excludes them as long as the store exists. `keyring` must outlive the store.
  static Result<SecretStore> open(const std::string& project, const std::string& environment,
                                  Keyring& keyring, Access access = Access::read);

  const model::SecretsFile& file() const { return file_; }
  std::string path() const { return destination_.display_path(); }
  bool contains(const std::string& name) const { return file_.values().contains(name); }

  /// Decrypts values. Fails with all missing names, or if the key is wrong, missing or not the only one.
  Result<Secrets> get(const std::set<std::string>& names) const;
  /// Fails if `set` would fail for lack of the key.
  Status require_key() const;
  /// Writes `values`, and keeps the lines of those that are unchanged. Creates a key only if the file has no
  /// value, and otherwise fails without the key of the present values.
  Status set(const Secrets& values);
  /// Encrypts all values with a new key, and keeps their versions.
  Status rekey();

  /// Returns the request to keep a copy of the key that this store has created, or "".
  std::string new_key_notice() const;

 private:
  struct Decrypted {
    VaultKey key;
    Secrets values = {};
  };

  SecretStore(const std::string& project, std::string environment, Keyring& keyring);

  /// Finds the key of the file, which must have values, and decrypts all of them.
  Result<Decrypted> decrypt() const;
  /// Works like `decrypt`, and notes the environment beside a key that has no note yet.
  Result<Decrypted> decrypt_and_claim_key() const;
  /// Fails if the note of `key` names only other environments.
  Status require_own_key(const VaultKey& key) const;
  /// Returns a password that decrypts at least one value.
  Result<std::string> find_password() const;
  Failure key_failure(const std::vector<std::string>& tried) const;
  Failure mixed_keys_failure(const std::string& details) const;
  Result<VaultKey> present_key() const;
  Result<VaultKey> create_key();
  Status save() const;

  std::string environment_;
  platform::Destination destination_;
  Keyring* keyring_;
  model::SecretsFile file_;
  std::map<std::string, model::SecretsFile> other_files_;  ///< of the other environments, by name
  std::optional<platform::Directory> locked_directory_;
  std::string new_key_id_;
};

/// Prints a warning if git ignores the secrets file of an environment, as with a pattern such as `*secret*`.
void warn_if_ignored(const std::string& project, const std::string& environment_name,
                     platform::Environment& environment);

/// Creates the secrets file and the key of a new project, and prints the name of the file. Returns the
/// `SecretStore::new_key_notice`. Does nothing without `values`, and fails if the file exists.
Result<std::string> create_secret_store(const std::string& project, const Secrets& values,
                                        platform::Environment& environment);

}  // namespace herdc::remote
