#pragma once

#include "tools/lock/settings.h"
#include "tools/project/project.h"

/// The part of `herdc lock` that copies packages from git repositories into the project.
namespace herdc::pin {

/// Fetches each git package of `compilation` that is missing, has another URL or tag than herd.lock records,
/// or is named by `--refresh`. Replaces its directory, records its commit in herd.lock, and prints it.
///
/// Appends to `unreviewed`, even on failure, each directory that has another commit or other files than
/// before. Its digest is removed from herd.lock, so nothing uses it until a later `herdc lock` accepts it.
///
/// Without `--refresh`, fails for a tag that has moved and for a directory that has local changes.
Status vendor_git_packages(const tools::Project& project, const pipeline::Compilation& compilation,
                           const Settings& settings, std::vector<std::string>& unreviewed,
                           Environment& environment);

}  // namespace herdc::pin
