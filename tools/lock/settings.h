#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "compiler/support/platform/environment.h"

/// Pinning: resolves what a project names, such as tags, packages and DNS names, to entries of herd.lock.
namespace herdc::pin {

using platform::Environment;

/// The options of `herdc lock`. By default, only missing pins are added.
struct Settings {
  std::vector<std::string> refresh;            ///< the names to resolve again
  std::vector<std::string> unsigned_packages;  ///< those whose index needs no signature
  bool update = false;                         ///< resolves all images and packages again
  bool quiet = false;                          ///< prints no changes
  bool accepts_fetched_packages = false;       ///< the user has reviewed the git packages that have no digest

  bool refreshes(const std::string& name) const { return std::ranges::count(refresh, name) > 0; }
};

}  // namespace herdc::pin
