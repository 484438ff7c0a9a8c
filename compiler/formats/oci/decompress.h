#pragma once

#include <string>

#include "compiler/formats/oci/budget.h"
#include "compiler/support/base/byte_stream.h"

namespace herdc::oci {

/// A stream together with its first bytes, which it still returns.
struct PeekedStream {
  std::string head;  ///< 512 bytes, or fewer if the stream is shorter.
  ByteStream stream;
};
/// Reads ahead in `stream`. Fails if the stream does.
Result<PeekedStream> peek(ByteStream stream);

/// Returns whether `head` starts with the signature of gzip, zstd, xz or bzip2.
bool is_compressed(std::string_view head);

/// Returns the decompressed bytes of a gzip or zstd stream, or `input` itself if it is not compressed.
///
/// The result fails on corrupt or truncated data, on trailing bytes, on a second gzip member, on xz and
/// bzip2, and when `budget` is exceeded. libarchive's own filters are not used, because they skip trailing
/// bytes and join gzip members silently.
ByteStream decompress(PeekedStream input, Budget& budget);

}  // namespace herdc::oci
