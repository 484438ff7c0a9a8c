#pragma once

#include <vector>

#include "compiler/eval/entity.h"
#include "compiler/model/removed_field.h"

namespace herdc::sema {

/// By all its layers, the lowest first.
std::vector<model::RemovedField> removed_fields(const Instance& entity);

}  // namespace herdc::sema
