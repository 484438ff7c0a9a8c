#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "compiler/formats/oci/blob.h"
#include "compiler/formats/oci/blob_sink.h"
#include "compiler/formats/oci/config.h"
#include "compiler/formats/oci/layer_entries.h"
#include "compiler/formats/oci/layer_files.h"
#include "compiler/formats/oci/settings.h"
#include "compiler/support/base/byte_stream.h"

namespace herdc::oci {

/// An image in an archive.
struct Image {
  std::string id;                 ///< The digest of its configuration: "sha256:…".
  std::set<std::string> names;    ///< As the archive spells them.
  std::set<std::string> digests;  ///< The digests of the manifests and indexes that lead to it.
  /// The first blob that is missing, malformed or has the wrong digest. If it is not empty, `config` and
  /// `layers` are incomplete.
  std::string inconsistency;
  ImageConfig config;
  std::vector<LayerFiles> layers;     ///< One for each of `config.diff_ids`.
  std::vector<LayerEntries> entries;  ///< One for each layer; null if it is empty or they were not read.
  Settings settings;
};

/// Reads the output of `docker save` or a tar archive of an OCI layout, and verifies every digest.
///
/// Reads `input` once, in bounded memory, and accesses no files. The archive and its layers may be compressed
/// with gzip or zstd; see `Budget` for `unpack_allowance`. Returns the images sorted by ID. Fails if the
/// archive is malformed, ambiguous or has no image. A failure of `input` is returned unchanged. Unless
/// `copies` is null, it receives the files of the archive.
Result<std::vector<Image>> read_archive(const ByteStream& input, std::uint64_t unpack_allowance,
                                        Detail detail = Detail::summary, BlobSink* copies = nullptr);

/// Opens the file at a relative path without `..`. A missing file is a failure with ENOENT.
using FileOpener = std::function<Result<ByteStream>(const std::string& path)>;

/// Reads an OCI layout directory like `read_archive`. Opens only the files that its index refers to, and
/// that are not among `blobs`, which has the results of earlier reads by path.
Result<std::vector<Image>> read_layout(const FileOpener& open, std::uint64_t unpack_allowance, Detail detail,
                                       std::map<std::string, Blob> blobs = {});

}  // namespace herdc::oci
