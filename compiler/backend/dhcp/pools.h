#pragma once

#include <cstdint>
#include <vector>

#include "compiler/model/topology/networks.h"

namespace herdc::dhcp {

/// The part of a dynamic range that only one server leases from.
struct Pool {
  model::HostId server;
  std::uint32_t first, last;  ///< Both are included.
};

/// Divides the dynamic range of `network` evenly among the servers of `block`.
///
/// The servers are ordered by address, so that reordering `on` or renaming a host moves no address. Returns
/// no pools if the network has no dynamic range, and fewer pools than servers if it is too small.
std::vector<Pool> pools(const model::Model& model, model::DhcpView block, const topology::Network& network);

}  // namespace herdc::dhcp
