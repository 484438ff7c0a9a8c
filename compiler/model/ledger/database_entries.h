#pragma once

#include <vector>

#include "compiler/model/ledger/ledger.h"
#include "compiler/model/views.h"

namespace herdc::ledger {

/// Returns the `fixed` entries for the version and the data directory of an official database, or nothing for
/// any other workload. The `site` of a version is the repository, and that of a directory is a mount point.
std::vector<Entry> database_entries(const model::Model& model, model::Workload workload);

}  // namespace herdc::ledger
