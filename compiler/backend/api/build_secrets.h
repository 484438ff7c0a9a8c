#pragma once

#include <map>
#include <string>

#include "compiler/backend/api/deployment.h"

namespace herdc::backend {

/// Returns the sources of the `build_secrets` of an image without errors, by the name of each secret.
inline std::map<std::string, Deployment::Secret> build_secret_sources(const model::Model& model,
                                                                      model::DeclId image) {
  std::map<std::string, Deployment::Secret> sources;
  for (const auto& [id, reference] : model::ImageView(model[image]).build_secrets()) {
    const model::SecretView secret(model[*reference]);
    sources[secret->name] = source_of(secret).value();
  }
  return sources;
}

}  // namespace herdc::backend
