#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "compiler/support/platform/environment.h"

namespace herdc::platform {

/// Returns the canonical path of the nearest directory at or above `directory` that has a `.git`. Runs no
/// program.
std::optional<std::string> find_top(const std::string& directory);

/// Returns the path of `directory` in the git repository that contains it. Returns "" for the top of a
/// repository, and for a directory that is in none. Runs no program.
std::string find_location(const std::string& directory);

/// Opens the top of a repository. Returns null on failure.
using OpenRepository = std::function<std::unique_ptr<FileSystem>()>;

/// Extends `project`, which is at `location` in a repository, with the paths that start with `..` and stay in
/// that repository. Calls `open` when the first of them is used.
std::unique_ptr<FileSystem> within_repository(std::unique_ptr<FileSystem> project, std::string location,
                                              OpenRepository open);

/// Opens `directory` and the rest of its git repository.
Result<std::unique_ptr<FileSystem>> open_working_tree(const std::string& directory, Environment& environment);

}  // namespace herdc::platform
