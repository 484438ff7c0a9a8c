#pragma once

#include <cstdint>
#include <string>

#include "compiler/formats/oci/blob_sink.h"
#include "compiler/formats/oci/budget.h"
#include "compiler/formats/oci/layer_files.h"
#include "compiler/support/base/byte_stream.h"

namespace herdc::oci {

struct Layer {
  std::string diff_id;  ///< The digest of the uncompressed tar archive.
  LayerFiles files;
  LayerEntries entries;  ///< Null with `Detail::summary`, and for an empty file.
};

/// A file of an image archive. A stream can be read only once, and the manifest that gives a file its role
/// may come last, so a blob holds both interpretations. Each failure is the reason why it cannot have that
/// role.
struct Blob {
  std::string digest;  ///< "sha256:…"
  std::uint64_t size = 0;
  Result<std::string> document = Failure{"it is not a JSON document"};
  Result<Layer> layer = Failure{"it is not a tar archive"};
};

/// Reads `contents` to its end, and copies a valid document or layer to `copies` unless that is null. Fails
/// only if the stream fails or `budget` is exceeded.
Result<Blob> read_blob(const ByteStream& contents, Budget& budget, BlobSink* copies = nullptr);

/// Estimates the memory that `files` occupies, in bytes.
std::size_t footprint(const LayerFiles& files);

}  // namespace herdc::oci
