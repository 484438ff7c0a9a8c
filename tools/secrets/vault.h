#pragma once

#include <optional>
#include <string>
#include <vector>

#include "compiler/model/secrets_file.h"
#include "compiler/support/base/result.h"

namespace herdc::remote {

/// The key of a secrets file. To Ansible, these are a vault ID and its password.
struct VaultKey {
  std::string id, password;
};

/// Encrypts `value`. No other value may be encrypted with the same key and salt.
model::VaultEnvelope seal_envelope(std::string value, const VaultKey& key, const std::string& salt);
std::string random_salt();

/// Decrypts a value. Returns std::nullopt if the password is wrong or the ciphertext was altered.
std::optional<std::string> open_envelope(const model::VaultEnvelope& envelope, const std::string& password);

/// Reads a secret from the contents of an Ansible Vault file, trying each password.
///
/// Without a `key`, the secret is the whole file. With one, it is that top-level value of a YAML file, which
/// is encrypted as a whole or has `!vault` values. A failure never quotes the contents. Source:
/// ansible-core 2.14, "Format of files encrypted with Ansible Vault", versions 1.1 and 1.2.
Result<std::string> read_vault(const std::string& contents, const std::optional<std::string>& key,
                               const std::vector<std::string>& passwords);

}  // namespace herdc::remote
