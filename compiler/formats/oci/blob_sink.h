#pragma once

#include <string>
#include <string_view>

namespace herdc::oci {

/// Receives copies of the documents and the decompressed layers that a reader hashes, one at a time.
class BlobSink {
 public:
  virtual ~BlobSink() = default;

  /// Starts a blob, and discards the previous one unless that was committed.
  virtual void begin() = 0;
  virtual void append(std::string_view bytes) = 0;
  /// Completes the blob. `digest` is that of the appended bytes: "sha256:…".
  virtual void commit(const std::string& digest) = 0;
};

}  // namespace herdc::oci
