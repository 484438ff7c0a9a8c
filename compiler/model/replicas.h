#pragma once

#include "compiler/model/model.h"

namespace herdc::model {

/// Returns the name of a service's replica. The first one, whose `number` is 1, is the service itself.
std::string replica_name(const std::string& service, std::int64_t number);

/// Adds a service for each further replica of a service. Call it after the checks, which would otherwise
/// report everything once for each replica. The model must be valid.
void expand_replicas(Model& model);

}  // namespace herdc::model
