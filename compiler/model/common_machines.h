#pragma once

#include "compiler/model/model.h"

namespace herdc::model {

/// Returns whether two services have a host in common. Start order applies only on such hosts.
bool share_a_machine(const Model& model, DeclId one, DeclId other);

}  // namespace herdc::model
