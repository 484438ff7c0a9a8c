#pragma once

#include <string>
#include <vector>

#include "compiler/formats/oci/archive.h"
#include "compiler/support/platform/environment.h"
#include "tools/audit/render.h"

/// The places from which `herdc audit` and `herdc lock --built` read images. A failure with an `error_number`
/// means that the place could not be read; any other failure means that the archive is invalid.
namespace herdc::tools {

struct ReadSettings {
  std::uint64_t max_unpacked;  ///< the limit for the decompressed size of an archive, in bytes
  bool quiet = false;          ///< shows no progress
  oci::Detail detail = oci::Detail::summary;
  oci::BlobSink* copies = nullptr;  ///< if set, receives the files of each archive
};

using Images = Result<std::vector<oci::Image>>;

/// Reads an archive, an OCI layout directory, or standard input if `path` is "-".
Images read_images_at(const std::string& path, const ReadSettings& settings,
                      platform::Environment& environment);

/// Reads the archive that a program, such as `docker save`, writes to its standard output.
Images read_images_from(const std::vector<std::string>& command, const ReadSettings& settings,
                        platform::Environment& environment);

/// An image in a Docker engine.
struct EngineImage {
  std::string id;
  std::vector<std::string> tags;
  std::vector<std::string> digests;  ///< Under which it was pulled or pushed: "sha256:…".
};

// These functions run the `docker` client, which selects the engine by DOCKER_HOST or the current context.

/// Returns whether the client reaches the engine through a Unix socket. False if that cannot be determined.
bool is_engine_local(platform::Environment& environment);
/// Lists the running containers, sorted by name.
Result<std::vector<AuditedContainer>> running_containers(platform::Environment& environment);
/// Lists the IDs of all images, except for the intermediate images of builds.
Result<std::vector<std::string>> engine_image_ids(platform::Environment& environment);
/// Looks up images by name or ID. Returns each once, sorted by tag. Fails if one does not exist.
Result<std::vector<EngineImage>> inspect_images(const std::vector<std::string>& names,
                                                platform::Environment& environment);

}  // namespace herdc::tools
