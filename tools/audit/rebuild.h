#pragma once

#include <functional>
#include <map>
#include <string>

#include "compiler/backend/api/deployment.h"
#include "tools/audit/expectations.h"
#include "tools/audit/image_sources.h"

namespace herdc::tools {

struct RebuildSettings {
  std::string project;               ///< The directory of the checkout.
  std::string network;               ///< For RUN instructions; empty for the builder's default.
  bool uses_default_engine = false;  ///< Ignores DOCKER_HOST and the current context.
  ReadSettings read;
  /// Returns the values of build secrets, by name.
  std::function<Result<std::map<std::string, std::string>>(
      const std::map<std::string, backend::Deployment::Secret>&)>
      read_secrets;
};

/// Builds an image and all of the project's images that it needs from scratch, and reads the result.
///
/// Runs a private copy of images/build.sh in which the images have temporary names, and removes them
/// afterwards. So it neither uses nor changes an earlier build. The message of a failure has the reason on
/// its first line, and then the end of the log. An interrupt ends the process after the clean-up.
Result<oci::Image> rebuild_image(const ExpectedBuild& build, const RebuildSettings& settings,
                                 platform::Environment& environment);

}  // namespace herdc::tools
