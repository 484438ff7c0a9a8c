#pragma once

#include <string>
#include <vector>

#include "compiler/support/base/result.h"
#include "compiler/support/platform/environment.h"

namespace herdc::tools {

/// Returns `path` if it is a file, or else the `.herd` files below it. Skips symbolic links, hidden and
/// generated directories, and packages, whose digests are pinned in herd.lock.
Result<std::vector<std::string>> find_herd_files(const std::string& path,
                                                 const platform::Environment& environment);

/// Returns `path` if it is a file, or else the outermost cluster.herd files below it. Skips hidden and
/// generated directories. Fails if there is none.
Result<std::vector<std::string>> find_projects(const std::string& path,
                                               const platform::Environment& environment);

}  // namespace herdc::tools
