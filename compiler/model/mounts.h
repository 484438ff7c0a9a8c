#pragma once

#include <string>
#include <vector>

#include "compiler/model/model.h"

namespace herdc::model {

/// A volume that a service mounts on one host.
struct Mounted {
  DeclId service;
  DeclId volume;
  std::string path;       ///< The path on the host; empty if the volume has none.
  std::string container;  ///< The path in the container.
  bool read_only = false;
  Span span;
};
/// Returns the mounts of all services, indexed by `HostId`.
std::vector<std::vector<Mounted>> mounted_by_host(const Model& model);

}  // namespace herdc::model
