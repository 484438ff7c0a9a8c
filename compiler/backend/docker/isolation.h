#pragma once

#include <optional>
#include <string>

#include "compiler/backend/api/state.h"
#include "compiler/formats/artifact/lines.h"
#include "compiler/model/topology/isolation/access.h"

/// The generated side of the isolation of containers. runtime/host/isolation.sh turns it into firewall rules.
namespace herdc::docker {

/// Returns the access matrix if the isolation is on, and otherwise an empty one, which costs nothing.
topology::AccessMatrix enforced_access(const model::Model& model);

/// Reports the services and jobs whose containers would get the same MAC addresses in a deployment.
void check_identities(const model::Model& model, const topology::AccessMatrix& matrix,
                      const std::string& deployment, DiagnosticSink& sink);

/// Returns whether the hosts of a group get isolation.conf. An agent pool needs it only for its services.
bool has_isolation(const model::Model& model, model::DeclId group);

/// Returns the path of that file in the generated directory.
inline std::string isolation_path(const std::string& group) {
  return "machines/" + group + "/isolation.conf";
}

/// Renders it. It is the same for all groups, because a host may still run a service that has left it.
artifact::Lines isolation_settings(const model::Model& model, const topology::AccessMatrix& matrix);

/// Describes the rules of a service for `herdc plan`. Returns std::nullopt if it is not isolated.
std::optional<backend::Property> access_property(const topology::AccessMatrix& matrix,
                                                 const model::Declaration& service);

}  // namespace herdc::docker
