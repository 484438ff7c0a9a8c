#pragma once

#include "compiler/formats/oci/archive.h"
#include "compiler/formats/oci/blob.h"

namespace herdc::oci {

/// Returns the file at a normalized path, or null if there is none.
using BlobFinder = std::function<Result<const Blob*>(const std::string& path)>;

/// Collects and verifies the images that `index.json` and `manifest.json` list.
///
/// Docker 25 and later write both files, and an engine loads one or the other depending on its image store,
/// so the result covers both. Sources: OCI Image Format Specification 1.1, `image-layout.md`, and Docker
/// Image Specification 1.3, "Combined Image JSON + Filesystem Changeset Format".
Result<std::vector<Image>> collect_images(const BlobFinder& find, Budget& budget);

/// Returns the manifest or index that a registry has under a digest.
using ManifestFetcher = std::function<Result<std::string>(const std::string& digest)>;

/// Returns the IDs of the images that a pull of `digest` can yield on any platform. Verifies each document's
/// digest, and fails if one is ambiguous or if an index lists another index.
Result<std::set<std::string>> resolve_image_ids(const std::string& digest, const ManifestFetcher& fetch);

}  // namespace herdc::oci
