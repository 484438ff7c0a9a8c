#pragma once

#include "compiler/frontend/eval/evaluator.h"
#include "compiler/model/model.h"

namespace herdc::sema {

/// Adds the hosts to `model`, with their addresses and lowercase MAC addresses.
///
/// A value that a host's entry in `hosts` gives for a field of its group takes precedence over the group's
/// value. The rack of an agent becomes its attribute `rack`, unless the source sets that attribute.
void add_hosts(Evaluator& ev, model::Model& model);

}  // namespace herdc::sema
