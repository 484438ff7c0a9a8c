#pragma once

#include <optional>
#include <string>
#include <vector>

#include "compiler/support/base/result.h"

namespace herdc::remote {

/// Reads a secret from the contents of an Ansible Vault file, trying each password.
///
/// Without a `key`, the secret is the whole file. With one, it is that top-level value of a YAML file, which
/// is encrypted as a whole or has `!vault` values. A failure never quotes the contents. Source:
/// ansible-core 2.14, "Format of files encrypted with Ansible Vault", versions 1.1 and 1.2.
Result<std::string> read_vault(const std::string& contents, const std::optional<std::string>& key,
                               const std::vector<std::string>& passwords);

}  // namespace herdc::remote
