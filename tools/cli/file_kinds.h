#pragma once

#include <string>
#include <vector>

#include "compiler/pipeline/compile.h"

namespace herdc::cli {

/// Counts the generated files of all `clusters` by kind, and returns a table with a line for each kind that
/// occurs. The files that are the same in every project come last.
std::string list_file_kinds(const std::vector<const pipeline::Cluster*>& clusters);

}  // namespace herdc::cli
