#pragma once

#include "compiler/frontend/eval/evaluator.h"
#include "compiler/model/model.h"

namespace herdc::sema {

/// Makes "cluster" the clients of each published port, `service_ports` block and pool whose source names
/// none. Requires `model.dockerfile_bases`.
///
/// If the lock `has_open_ports`, it reports them instead, and leaves them open. A rollback tolerates that
/// error, and so deploys the source as it ran, which also clears `guards_open_servers`.
void add_default_clients(Evaluator& ev, model::Model& model);

}  // namespace herdc::sema
