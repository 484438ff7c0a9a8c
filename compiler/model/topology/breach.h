#pragma once

#include <optional>
#include <string>
#include <vector>

#include "compiler/model/model.h"

namespace herdc::topology {

/// What an intruder gets who controls the containers of one service, job or app, without a further exploit.
struct Breach {
  struct Port {
    std::string name;       ///< of a destination in access.h
    model::DeclId service;  ///< invalid if no service declares it
    Span reference;         ///< unknown if the intruder needs none
    bool is_unauthenticated = false;
  };
  struct Volume {
    model::DeclId id;
    std::string storage;  ///< the host path or the Docker volume; empty if a scheduler chooses it
    bool is_writable = false;
  };

  model::DeclId workload;
  /// The reasons why the isolation does not confine the intruder, such as "it uses the network of its host".
  std::vector<std::string> exceptions = {};
  std::vector<Port> ports = {};
  std::vector<model::DeclId> secrets = {};
  std::vector<Volume> volumes = {};
};

/// Returns the services, jobs and apps of a cluster.
std::vector<model::DeclId> breachable(const model::Model& model);

/// Examines the one that has this name or path in a valid model. Returns std::nullopt if there is none.
std::optional<Breach> breach_of(const model::Model& model, const std::string& name);

}  // namespace herdc::topology
