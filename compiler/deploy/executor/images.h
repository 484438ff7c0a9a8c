#pragma once

#include <mutex>

#include "compiler/deploy/executor/hosts.h"

/// The work on images that a deployment does on this machine.
namespace herdc::deploy {

/// Runs images/build.sh of `tree` with `options`, and reports its progress. Returns false after an error
/// event or an interrupt.
///
/// The script runs in a private copy, so nothing in `directory`, the generated directory, is executed or
/// enters an image. Only images/built.json, which is updated, and the bundles are taken from there.
bool build_images(const artifact::Tree& tree, const std::string& directory, const Words& options,
                  const EventSink& emit);

/// The archives of the images that are sent to hosts. Each is made once. Several threads may use this at
/// once.
class ImageArchives {
 public:
  /// `directory` is the generated directory, which may have bundles.
  explicit ImageArchives(std::string directory) : directory_(std::move(directory)) {}

  /// Returns the path of the image's bundle, or else of an archive from the local Docker engine.
  Result<std::string> find(const Deployment::Image& image);

 private:
  const std::string directory_;
  std::mutex mutex_;
  platform::TemporaryDirectory exports_;
};

}  // namespace herdc::deploy
