#pragma once

#include <optional>
#include <string>

#include "compiler/backend/api/state.h"
#include "compiler/formats/artifact/lines.h"
#include "compiler/model/topology/isolation/access.h"

/// The generated side of the isolation of containers. runtime/host/isolation.sh turns it into firewall rules.
namespace herdc::docker {

/// Reports each workload whose reference opens a guarded destination to other containers.
void check_shared_access(const model::Model& model, const topology::AccessMatrix& matrix,
                         DiagnosticSink& sink);

/// Reports the services and jobs whose containers would get the same MAC addresses in a deployment.
void check_identities(const model::Model& model, const topology::AccessMatrix& matrix,
                      const std::string& deployment, DiagnosticSink& sink);

/// Returns whether the hosts of a group isolate their containers. An agent pool does that only for its
/// services.
bool has_isolation(const model::Model& model, model::DeclId group);

/// Returns the path of isolation.conf, which a group has if it `has_isolation`, or anything is guarded.
inline std::string isolation_path(const std::string& group) {
  return "machines/" + group + "/isolation.conf";
}

/// Renders it. It has the clients of all groups, because a host may still run a service that has left it.
artifact::Lines isolation_settings(const model::Model& model, const topology::AccessMatrix& matrix,
                                   model::DeclId group);

/// Describes the guarded destinations on the hosts of a group for `herdc plan`, if there are any.
std::optional<backend::Property> guard_property(const model::Model& model,
                                                const topology::AccessMatrix& matrix, model::DeclId group);

/// Describes the rules of a service for `herdc plan`. Returns std::nullopt if it has none.
std::optional<backend::Property> access_property(const topology::AccessMatrix& matrix,
                                                 const model::Declaration& service);

}  // namespace herdc::docker
