#pragma once

#include <string>
#include <vector>

#include "tools/plan/groups.h"

namespace herdc::diff {

/// Returns the short form of a plan's resources, in which each resource, value and reason occurs once.
///
/// The resources that one edit affects are listed together, followed by the values that several of them share
/// and by the edit. If an edit changes many lines of files and lists, only their names are shown.
std::string brief_text(const std::vector<ChangeGroup>& groups);

}  // namespace herdc::diff
