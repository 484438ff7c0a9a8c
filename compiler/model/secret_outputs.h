#pragma once

#include <string>

#include "compiler/model/views.h"

namespace herdc::model {

/// A secret that a service offers to its clients. An output cannot hold a secret, so it has the name.
struct SecretOutput {
  SecretView secret;
  Span span;  ///< of the output

  explicit operator bool() const { return bool(secret); }
};

/// Returns the secret that an output of `id` names. The result is false if there is no such output or secret.
SecretOutput secret_output(const Model& model, DeclId id, const std::string& output);

}  // namespace herdc::model
