#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "compiler/backend/api/state.h"

namespace herdc::diff {

/// The old and new versions of properties. A version is null if that revision lacks the property.
using PropertyPairs = std::vector<
    std::pair<std::shared_ptr<const backend::Property>, std::shared_ptr<const backend::Property>>>;

/// Pairs the properties of a resource by name, and returns the pairs in natural order.
///
/// List elements are aligned first, so that removing one does not change all that follow it. An added or
/// removed element becomes a single property. The result points into both arguments.
PropertyPairs pair_properties(const std::vector<backend::Property>& before,
                              const std::vector<backend::Property>& after);

}  // namespace herdc::diff
