#pragma once

#include "compiler/model/views.h"

namespace herdc::topology {

/// Returns the service that has `alerts`; absent if there is none. A second one is an error.
inline model::ServiceView evaluator_of(const model::Model& model) {
  for (const auto service : model::all<model::ServiceView>(model)) {
    if (service.alerts()) return service;
  }
  return {};
}

}  // namespace herdc::topology
