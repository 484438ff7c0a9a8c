#pragma once

#include <vector>

#include "compiler/analysis/entity.h"
#include "compiler/model/removed_field.h"

namespace herdc::analysis {

/// By all its layers, the lowest first.
std::vector<model::RemovedField> removed_fields(const Entity& entity);

}  // namespace herdc::analysis
