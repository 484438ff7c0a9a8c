#pragma once

#include <optional>
#include <string>

#include "compiler/formats/oci/archive.h"
#include "tools/audit/passed_audits.h"

namespace herdc::tools {

/// The summaries of the layers that this user has read, in `$XDG_CACHE_HOME/herdc/layers`.
///
/// The cache is not trusted: a file counts only if `PassedAudits` has the claim that exactly its contents
/// summarize that layer. I/O errors only disable the cache.
class KnownLayers {
 public:
  explicit KnownLayers(const platform::Environment& environment);

  /// Returns the summary of the layer whose uncompressed bytes have the digest `diff_id`, if it is known.
  std::optional<oci::LayerFiles> find(const std::string& diff_id) const;
  /// Remembers the layers of an image, unless its digests could not be verified.
  void add(const oci::Image& image);

 private:
  std::string directory_;  ///< empty if the user has no home directory
  PassedAudits passed_;
};

}  // namespace herdc::tools
