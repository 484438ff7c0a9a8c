#pragma once

#include "compiler/backend/api/changes.h"

namespace herdc::diff {

/// Returns a note for each database that gets a new value of a secret together with its clients, which cannot
/// all switch at the same moment. `model` is the new revision.
std::set<std::string> describe_password_gaps(const model::Model& model,
                                             const std::vector<backend::ResourceChange>& resource_changes);

}  // namespace herdc::diff
