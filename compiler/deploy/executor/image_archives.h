#pragma once

#include <mutex>

#include "compiler/deploy/executor/hosts.h"

namespace herdc::deploy {

/// The archives in which images are sent to hosts. Several threads may use this at once.
///
/// Both of Docker's image stores load an archive without the layers that they already have. The archives are
/// written from scratch, with uncompressed layers, so that they do not depend on the store that has built
/// them.
class ImageArchives {
 public:
  /// `directory` is the generated directory, which may have bundles.
  explicit ImageArchives(std::string directory) : directory_(std::move(directory)) {}

  /// Reads an image from its bundle, or else from the local Docker engine, unless that has been done. Returns
  /// the digests of its layers, from the bottom up.
  Result<Words> unpack(const Deployment::Image& image);

  /// Returns the path of an archive of an unpacked image that lacks its first `omitted` layers.
  Result<std::string> archive(const Deployment::Image& image, std::size_t omitted);

 private:
  std::string blob_path(const std::string& digest) const;
  Status store_blobs(const Result<ByteStream>& source);
  Status store_blob(const ByteStream& contents);
  Result<Words> layers_of(const std::string& id) const;
  Status write_metadata(const std::string& directory, const std::string& id, const Words& layers) const;

  const std::string directory_;
  std::mutex mutex_;
  platform::TemporaryDirectory store_;  ///< blobs/sha256/ has every file that was read, by its digest
};

}  // namespace herdc::deploy
