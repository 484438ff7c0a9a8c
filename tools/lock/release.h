#pragma once

#include <map>
#include <string>
#include <vector>

#include "tools/lock/registry_logins.h"
#include "tools/project/project.h"

/// The part of `herdc lock --release` that changes the version of an image in the source.
namespace herdc::pin {

struct Release {
  std::string previous;                        ///< the reference that the source had
  dockerfile::ImageName image;                 ///< always has a digest
  std::map<std::string, std::string> files{};  ///< the new contents by path
  std::map<std::string, std::string> pins{};   ///< the new entries for `sema::Lock::bases`
};

/// Resolves `reference`, which needs a tag or a digest, and returns the edits with which the environments
/// that `settings` select use it. Writes no file. `environments` are all that the project has, and must
/// compile.
///
/// A string gets the digest as well as the tag, so that `herdc lock --update` cannot move a release, and the
/// releases of two apps do not change adjacent lines of herd.lock. A `base` block has no field for a digest,
/// so herd.lock gets it.
///
/// Fails unless those environments use exactly one version of the image, which is written in the project's
/// own files and is not shared with another environment.
Result<Release> plan_release(const std::string& reference, const tools::Project& project,
                             const std::vector<std::string>& environments,
                             const tools::CompileSettings& settings, RegistryLogins& logins,
                             Environment& environment);

}  // namespace herdc::pin
