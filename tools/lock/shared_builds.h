#pragma once

#include "tools/lock/build_reader.h"

/// Lets the environments of a cluster run one build of an image, so that production gets what staging has
/// tested.
namespace herdc::pin {

struct SharedBuilds {
  std::map<std::string, model::Build> builds = {};  ///< by `image::build_key`
  std::vector<std::string> notes = {};              ///< one for each build that is used, or is not available
};

/// Returns the builds that herd.lock has for other environments, of the images that are outdated in
/// `cluster`. Omits one that was not pushed, and that `reader` cannot find. Requires `image::hash_checkout`.
SharedBuilds find_shared_builds(const pipeline::Cluster& cluster, const pipeline::Compilation& compilation,
                                BuildReader& reader);

}  // namespace herdc::pin
