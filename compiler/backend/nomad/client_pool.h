#pragma once

#include <map>
#include <string>
#include <vector>

#include "compiler/backend/api/agent_files.h"
#include "compiler/formats/artifact/document.h"
#include "compiler/model/topology/engines/nomad.h"

namespace herdc::nomad {

/// A directory that tasks mount from the host.
struct HostDirectory {
  std::string owner;  ///< "UID:GID"
  std::vector<Span> origins;
};

/// Everything that provision.sh installs on the hosts of a pool.
struct ClientPool {
  model::SlavesView pool;
  std::vector<topology::NomadAddress> servers;  ///< their RPC ports
  model::AptPackageView package;
  artifact::Document config;                         ///< the configuration that all hosts share
  std::map<std::string, HostDirectory> directories;  ///< by path
  std::vector<backend::PrivateEntry> private_entries;
};

/// Derives the clients' configuration from `pool`, from its servers, and from their apps and jobs.
///
/// Reports servers that clients cannot connect to, a missing package, and invalid keys in `nomad`.
ClientPool build_client_pool(const model::Model& model, model::DeclId pool, DiagnosticSink& sink);

/// Returns the configuration that is specific to `host`: its name and its attributes.
artifact::Document host_config(const model::Model& model, model::SlavesView pool, model::HostId host);

}  // namespace herdc::nomad
