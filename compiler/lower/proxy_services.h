#pragma once

#include "compiler/eval/provenance_recorder.h"
#include "compiler/model/model.h"

namespace herdc::sema {

/// Adds the declarations that run each proxy in use: a service with the proxy's name, a volume for its state
/// and, if it has a `vip`, a service that holds the address. The proxy keeps only its `routes` edges.
void add_proxy_services(model::Model& model, const ProvenanceRecorder& provenance);

}  // namespace herdc::sema
