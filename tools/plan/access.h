#pragma once

#include "tools/plan/preview.h"

namespace herdc::diff {

/// Compares the access matrices of two revisions. Returns nothing if the isolation is off in both.
std::vector<AccessChange> compare_access(const Revision& before, const Revision& after);

/// Formats a change as a sentence, such as "web gains access to db:5432".
std::string describe(const AccessChange& change);

}  // namespace herdc::diff
