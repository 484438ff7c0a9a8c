#pragma once

#include <memory>
#include <mutex>
#include <ostream>

#include "compiler/formats/oci/archive.h"
#include "tools/deploy/executor/hosts.h"

namespace herdc::deploy {

/// A temporary directory with the files of images, whose names are digests that this process has computed.
///
/// As a `BlobSink`, it keeps what an audit reads, so that the image is not exported again for the hosts. No
/// host may need it, so these copies take at most half of the free space, and their errors are ignored.
class ImageStore : public oci::BlobSink {
 public:
  ImageStore();

  const std::string& path() const { return directory_.path(); }
  /// Returns the path of a file, which may not exist. The "sha256:" of `digest` is optional.
  std::string blob_path(const std::string& digest) const;

  void begin() override;
  void append(std::string_view bytes) override;
  void commit(const std::string& digest) override;

 private:
  void discard_copy();

  platform::TemporaryDirectory directory_;
  std::unique_ptr<std::ostream> copy_;  ///< null after a commit or an error
  std::uint64_t room_ = 0;              ///< the bytes that further copies may take
};

/// The sources of an image besides the bundles and the Docker engine of this machine.
struct ImageSuppliers {
  /// Has the images that the command has already read. Only one `ImageArchives` at a time may use it.
  std::shared_ptr<ImageStore> store = {};
  Names hosts = {};
  /// Returns a command that prints the archive of an image that has been pushed.
  std::function<Words(const Deployment::Image&)> registry = {};
};

/// The archives in which images are sent to hosts. Several threads may use this at once.
///
/// Both of Docker's image stores load an archive without the layers that they already have. The archives are
/// written from scratch, with uncompressed layers, so that they do not depend on the store that has built
/// them.
class ImageArchives {
 public:
  /// `directory` may have bundles in images/bundle.
  ImageArchives(std::string directory, const Hosts& hosts, ImageSuppliers suppliers = {})
      : directory_(std::move(directory)),
        hosts_(hosts),
        suppliers_(std::move(suppliers)),
        store_(suppliers_.store ? suppliers_.store : std::make_shared<ImageStore>()) {}

  /// Reads an image from its bundle, the local Docker engine, the registry or a host, unless that has been
  /// done. Accepts only files with the digests that its ID implies, so no source needs to be trusted. Returns
  /// the digests of its layers, from the bottom up.
  Result<Words> unpack(const Deployment::Image& image);

  /// Unpacks an image, and reads the files that `archive` would send. See `oci::Budget` for the allowance.
  Result<oci::Image> read(const Deployment::Image& image, std::uint64_t unpack_allowance);

  /// Returns the path of an archive of an unpacked image that lacks its first `omitted` layers.
  Result<std::string> archive(const Deployment::Image& image, std::size_t omitted);

 private:
  struct Source {
    std::string name;
    std::function<Result<ByteStream>()> open;
  };
  std::vector<Source> local_sources(const Deployment::Image& image) const;
  std::vector<Source> remote_sources(const Deployment::Image& image) const;
  Result<ByteStream> download(const std::string& host, const std::string& id) const;
  std::string download_path() const { return store_->path() + "/download"; }

  std::string blob_path(const std::string& digest) const { return store_->blob_path(digest); }
  /// What one source has put into the store.
  struct Additions {
    Words paths;
    std::uint64_t bytes = 0;
  };
  Status store_blobs(const Result<ByteStream>& source, Additions& added);
  Status store_blob(const ByteStream& contents, Additions& added);
  Result<Words> layers_of(const std::string& id) const;
  Status write_metadata(const std::string& directory, const std::string& id, const Words& layers) const;

  const std::string directory_;
  const Hosts& hosts_;
  const ImageSuppliers suppliers_;
  const std::shared_ptr<ImageStore> store_;
  std::mutex mutex_;                                   ///< guards the store and the next member
  std::map<std::string, std::mutex> archive_mutexes_;  ///< by path; each is held while that is written
};

}  // namespace herdc::deploy
