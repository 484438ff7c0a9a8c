#pragma once

#include "compiler/model/views.h"

namespace herdc::model {

/// Returns the service that has `alerts`; absent if there is none. A second one is an error.
inline ServiceView evaluator_of(const Model& model) {
  for (const auto service : all<ServiceView>(model)) {
    if (service.alerts()) return service;
  }
  return {};
}

}  // namespace herdc::model
