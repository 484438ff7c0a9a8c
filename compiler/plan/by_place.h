#pragma once

#include <set>
#include <vector>

#include "compiler/plan/plan.h"

namespace herdc::plan {

/// Finds declarations by a place of the source, without a look at each: thousands may have a cause of their
/// own.
class ByPlace {
 public:
  explicit ByPlace(const Side& side);

  /// Those that have the plain place in their name, or in the value of a field.
  std::set<model::DeclId> around(Span place) const;

 private:
  struct Row {
    Span place;
    model::DeclId declaration;
    std::uint32_t reach = 0;  ///< the last end of this place, and of those before it in its file
  };
  std::vector<Row> rows_;  ///< sorted by place
};

}  // namespace herdc::plan
