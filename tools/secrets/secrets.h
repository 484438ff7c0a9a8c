#pragma once

#include "compiler/backend/api/deployment.h"
#include "compiler/support/platform/environment.h"

namespace herdc::remote {

struct SecretSettings {
  std::string directory;  ///< vault files are relative to it, and commands run in it
  /// Each is "[LABEL@]FILE", as for Ansible's --vault-id. An executable file prints the password, and
  /// `prompt` asks for it. ANSIBLE_VAULT_PASSWORD_FILE and ANSIBLE_VAULT_IDENTITY_LIST add to these.
  std::vector<std::string> vault_password_files = {};
  std::string environment = {};  ///< selects the secrets file in `directory`
};

/// The values of secrets by name.
using Secrets = std::map<std::string, std::string>;

/// Reads each secret from its source on this machine. Fails if one is missing or empty. The failure contains
/// no value.
Result<Secrets> resolve_secrets(const std::map<std::string, backend::Deployment::Secret>& sources,
                                const SecretSettings& settings, const platform::Environment& environment);

/// Removes the final newline of a single line. A file of several lines, such as an SSH key, is invalid
/// without it.
std::string without_line_end(std::string value);

/// Returns a new value for a secret: 192 random bits as hexadecimal digits, which no format needs to escape.
std::string random_secret();

/// Returns the password in a file, or the one that it prints if it is executable. If `path` is `prompt`, asks
/// for it on the terminal. `purpose` starts the question: "Vault".
Result<std::string> read_password(const std::string& path, std::string_view purpose,
                                  const std::vector<std::string>& arguments = {});

}  // namespace herdc::remote
