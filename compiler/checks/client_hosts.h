#pragma once

#include <vector>

#include "compiler/model/model.h"

/// The hosts from which a service, a job or an app connects to others.
namespace herdc::checks {

/// Returns a host of which only the address is known.
model::Host host_at(const std::string& address);

/// Returns the hosts of the cluster that can run `client` and have an address, followed by the `nodes` of its
/// Kubernetes, whose address a pod has outside.
std::vector<model::Host> client_hosts(const model::Model& model, const model::Declaration& client);

}  // namespace herdc::checks
