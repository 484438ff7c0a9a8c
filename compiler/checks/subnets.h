#pragma once

#include <vector>

#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::checks {

/// Reports errors in networks, in the addresses and MAC addresses of hosts, and in what the `dns`, `dhcp` and
/// `pxe` blocks depend on. Returns the declarations that are invalid.
std::vector<model::DeclId> validate_networks(const model::Model& model, DiagnosticSink& sink);

}  // namespace herdc::checks
