#pragma once

#include <string>
#include <vector>

#include "compiler/support/base/file_system.h"

namespace herdc::dockerfile {

/// Returns those of `paths` that the `.gitignore` files in `files` exclude, in the given order.
/// Only those in the directory `root` and below it count, which must contain all `paths`. Without a `root`,
/// those of the whole repository count for a path outside the project.
///
/// Git's per-user ignore files are not read, so the result is the same in every clone. Unreadable files and
/// unsupported patterns exclude nothing. Source: gitignore(5).
std::vector<std::string> git_ignored_files(const FileSystem& files, const std::vector<std::string>& paths,
                                           const std::string& root = "");

}  // namespace herdc::dockerfile
