#pragma once

#include <vector>

#include "compiler/model/model.h"

namespace herdc::model {

/// Returns the spans of the declaration's values that read `host`, even if all hosts get the same result.
std::vector<Span> made_for_hosts(const Declaration& declaration);

}  // namespace herdc::model
