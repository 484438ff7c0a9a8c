#pragma once

#include <functional>

#include "tools/cli/project.h"

/// The steps of `herdc lock` that `herdc up` also runs.
namespace herdc::cli {

/// Stores the new contents of herd.lock. Returns an exit status.
using LockWriter = std::function<int(const sema::Lock& lock, const sema::Lock& previous)>;

/// Calls `pin::update_lock` as `options` specify, and passes the result to `write`, even if only some images
/// could be pinned. Returns the exit status. Only `herdc lock` may set `accepts_fetched_packages`.
int update_lock(const Project& project, const Options& options, Environment& environment,
                const LockWriter& write, bool accepts_fetched_packages = false);

}  // namespace herdc::cli
