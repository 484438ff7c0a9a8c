#pragma once

#include <optional>
#include <string>
#include <string_view>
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
  /// A destination to which a proxy forwards the intruder's requests or connections.
  struct Forwarded {
    Port port;  ///< "APP:PORT_NAME" for an app. Its `reference` is the route.
    std::string proxy, route;
  };
  /// The addresses outside the cluster to which the intruder can connect without a reference.
  enum class Outbound { none, except_link_local, all };
  struct Volume {
    model::DeclId id;
    std::string storage;  ///< the host path or the Docker volume; empty if a scheduler chooses it
    bool is_writable = false;
  };

  model::DeclId workload;
  /// The reasons why the isolation does not confine the intruder, such as "it uses the network of its host".
  std::vector<std::string> exceptions = {};
  std::vector<Port> ports = {};
  std::vector<Forwarded> forwarded = {};
  Outbound outbound = Outbound::none;
  std::vector<Port> outbound_ports = {};  ///< the references to addresses that the cluster does not declare
  std::vector<model::DeclId> secrets = {};
  std::vector<Volume> volumes = {};
};

/// Returns a phrase such as "all addresses outside the cluster, except for link-local ones".
std::string_view describe(Breach::Outbound outbound);

/// Returns the services, jobs and apps of a cluster.
std::vector<model::DeclId> breachable(const model::Model& model);

/// Examines the one that has this name or path in a valid model. Returns std::nullopt if there is none.
std::optional<Breach> breach_of(const model::Model& model, const std::string& name);

}  // namespace herdc::topology
