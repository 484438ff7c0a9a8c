#pragma once

#include "compiler/eval/readings.h"
#include "compiler/model/model.h"

namespace herdc::sema {

/// The service that holds the `vip` of a proxy on one of its machines: keepalived, on the machines' own
/// network.
model::Declaration address_service(const model::Model& model, const model::Declaration& proxy,
                                   const ProvenanceRecorder& readings);

}  // namespace herdc::sema
