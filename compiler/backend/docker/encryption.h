#pragma once

#include <optional>
#include <string>

#include "compiler/backend/api/state.h"
#include "compiler/formats/artifact/lines.h"

/// The generated side of the tunnel between the hosts. runtime/encryption/ turns it into routes and rules.
namespace herdc::docker {

/// Returns the path of encryption.conf in the generated directory.
inline std::string encryption_path(const std::string& group) {
  return "machines/" + group + "/encryption.conf";
}

/// Renders it. It is the same for all groups. The cluster must have `encryption`.
artifact::Lines encryption_settings(const model::Model& model);

/// Describes the tunnel for `herdc plan`. Returns std::nullopt if the cluster has none.
std::optional<backend::Property> encryption_property(const model::Model& model);

}  // namespace herdc::docker
