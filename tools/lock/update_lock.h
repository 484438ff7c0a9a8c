#pragma once

#include "tools/lock/registry_logins.h"
#include "tools/project/project.h"

namespace herdc::pin {

/// Returns `lock` with a random project ID, unless it already has one.
sema::Lock with_project_id(sema::Lock lock);

struct LockUpdate {
  std::optional<sema::Lock> lock = {};  ///< the new herd.lock; absent if nothing could be pinned
  sema::Lock previous = {};
  bool is_complete = false;  ///< whether all images and packages are pinned
  /// A compilation with errors that pinning cannot resolve. Only its sources and diagnostics may be used.
  std::unique_ptr<tools::CompiledProject> invalid = {};
};

/// Adds the missing pins and ordinals of all environments, refreshes those that `settings` name, and removes
/// unused ones. Prints each change and each image or package that cannot be pinned, and writes no file.
///
/// Fails if a DNS name cannot be resolved, or if `settings` name something that does not exist. Fails before
/// it runs or contacts anything if a git package awaits its review.
Result<LockUpdate> update_lock(const tools::Project& project, tools::CompileSettings compile,
                               const Settings& settings, RegistryLogins& logins, Environment& environment);

}  // namespace herdc::pin
