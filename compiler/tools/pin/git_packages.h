#pragma once

#include "compiler/tools/pin/settings.h"
#include "compiler/tools/project/project.h"

/// The part of `herdc lock` that copies packages from git repositories into the project.
namespace herdc::pin {

/// Fetches each git package of `compilation` that is missing, has another URL or tag than herd.lock records,
/// or is named by `--refresh`. Replaces its directory, records its commit in herd.lock, and prints it.
///
/// Without `--refresh`, fails for a tag that has moved and for a directory that has local changes. The
/// digests of new versions are left to `update_lock`.
Status vendor_git_packages(const tools::Project& project, const pipeline::Compilation& compilation,
                           const Settings& settings, Environment& environment);

}  // namespace herdc::pin
