#pragma once

#include <string>

#include "compiler/model/secrets_file.h"
#include "compiler/model/views.h"
#include "compiler/support/base/text.h"

/// The secrets whose values are in the secrets file.
namespace herdc::model {

/// Returns whether `secret` exists and names no other source.
inline bool is_stored(SecretView secret) {
  return secret && secret->valid && !secret.file() && !secret.from_env() && !secret.vault() &&
         !secret.command() && !secret.marathon();
}

/// Returns whether any random value will do for `secret`.
inline bool is_generated(SecretView secret) {
  return secret.generate().is_true();
}

/// Returns the name of the secret for an entry of `secret_env`: "api-token" for "API_TOKEN".
inline std::string secret_of_variable(const std::string& variable) {
  return to_lower(replace_all(replace_all(variable, "_", "-"), ".", "-"));
}

/// Returns the `herdc secret` command with `arguments` for an environment, which may be "".
inline std::string secret_command(const std::string& arguments, const std::string& environment) {
  return "herdc secret " + arguments + (environment.empty() ? "" : " --env " + environment);
}

/// Returns the fix for a secrets file that has values with different keys. Encrypting them again would hand a
/// value that was pasted from another environment to this one.
inline std::string mixed_keys_hint(const std::string& environment) {
  return "read each value that has the wrong key with `" + secret_command("get NAME", environment) +
         "` on the branch that added it; then delete its lines here, and set it again with `" +
         secret_command("set NAME", environment) + "`";
}

/// The fix for two secrets files that have the same key.
inline constexpr const char* shared_key_hint =
    "if you have written both files, follow \"Two secrets files with one key\" in docs/changelog.md, which "
    "keeps all values; otherwise delete the copy, and set its values with `herdc secret set NAME`";

}  // namespace herdc::model
