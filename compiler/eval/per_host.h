#pragma once

#include <utility>
#include <vector>

#include "compiler/model/value.h"
#include "compiler/source/origins.h"

namespace herdc::sema {

/// What places shall know; nothing when no `origins` are kept.
struct Known {
  Origins* origins = nullptr;
  Span hosts = {};  ///< what says which hosts there are: a value that all have in common comes from that, too
};

/// One value from those of all hosts (at least one). Equal values collapse; containers of one form differ
/// only where their parts do, so a PerHost stands at the innermost places.
/// Its place knows all of theirs.
model::Value zip(const std::vector<std::pair<model::HostId, model::Value>>& values, const Known& known = {});

}  // namespace herdc::sema
