#pragma once

#include "compiler/driver/project.h"

namespace herdc::driver {

struct Found {
  diagnostics::Diagnostic diagnostic;
  const Run* run;  ///< that it was found in first
};

/// A project as `herdc check` looks at it: where it has environments and none is chosen, each of them.
struct Examination {
  std::vector<std::unique_ptr<Run>> runs;
  std::vector<Found> found;  ///< what several environments share is there once
  std::size_t allowed = 0;
};
Examination examine(const Project& project, const Options& options, Environment& environment);

/// When `run` stopped for want of an environment: the one that the tree of a generated file is named after,
/// "staging" for `generated/estate-staging/x`. Else "".
std::string environment_of_tree(const Run& run, const std::string& path);

}  // namespace herdc::driver
