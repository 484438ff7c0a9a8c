#pragma once

#include "compiler/pipeline/compile.h"
#include "tools/deploy/executor/host_client.h"
#include "tools/deploy/executor/image_archives.h"

/// Building images, and delivering them to hosts.
namespace herdc::deploy {

/// Writes a file on this machine, and creates its directory.
Status write_file(const std::string& path, const remote::File& file);

/// One run of images/build.sh, which builds for the architecture of its Docker engine.
struct ImageBuild {
  /// Has images/built.json, which is updated, and the bundles. It may be the generated directory: the script
  /// runs in a private copy of that, so nothing else in it is executed or enters an image.
  std::string directory;
  Words options;
  remote::Secrets secrets;  ///< the passwords of the registries, and the build secrets
  std::string host;         ///< the host whose engine is used; empty for the local engine
  /// The recorded images that the new ones are built on. Those that the engine lacks are loaded into it.
  std::vector<Deployment::Image> parents;
  ImageSuppliers suppliers;
  /// If set, is called once while the script prepares the builds. The script builds, fetches and pushes
  /// nothing unless it returns true, and its progress is reported only then. See
  /// runtime/images/permission.sh.
  std::function<bool()> permit = {};
};

/// Runs a build, and reports its progress. Installs Docker on its host if that has none, and saves the images
/// from there to bundles. Returns false after an error event or an interrupt. `hosts` may be null if the
/// build has neither a host nor parents. Requires `image::hash_checkout`.
bool build_images(const pipeline::Cluster& cluster, const Hosts* hosts, const ImageBuild& build,
                  const EventSink& emit);

/// Exports each image that `plan` must send because there is no registry, so that a missing one stops the
/// deployment before any change. Returns false after an error event.
bool require_sendable_images(const Plan& plan, const Hosts& hosts, ImageArchives& archives,
                             const EventSink& emit);

/// Lets a host pull the images of a step, and sends the missing layers of those that it cannot pull. Without
/// a registry, it sends the project's images first.
Answer deliver_images(const Hosts& hosts, const std::string& host, const DeliverImages& delivery,
                      ImageArchives& archives, const EventSink& emit);

}  // namespace herdc::deploy
