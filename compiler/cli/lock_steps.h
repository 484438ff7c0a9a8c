#pragma once

#include <functional>

#include "compiler/cli/project.h"

/// The steps of `herdc lock` that `herdc deploy` also runs.
namespace herdc::cli {

/// Stores the new contents of herd.lock. Returns an exit status.
using LockWriter = std::function<int(const sema::Lock& lock, const sema::Lock& previous)>;

/// Returns `lock` with a random project ID, unless it already has one.
sema::Lock with_project_id(sema::Lock lock);

/// Adds the missing pins and ordinals, applies `--refresh` and `--update`, and passes the result to `write`,
/// even if only some images could be pinned. Prints each change. Returns the exit status.
int update_lock(const Project& project, const Options& options, Environment& environment,
                const LockWriter& write);

/// Audits the images in the images/built.json of `cluster`, and records them in `lock`. Reports invalid
/// images to the sink of `run`, and fails if the file cannot be read. Requires `image::hash_checkout`.
Status record_builds(const pipeline::Cluster& cluster, const std::string& directory, CompiledProject& run,
                     sema::Lock& lock, RegistryLogins& logins, const Options& options,
                     Environment& environment);

}  // namespace herdc::cli
