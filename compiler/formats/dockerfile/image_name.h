#pragma once

#include <string>
#include <string_view>

#include "compiler/support/base/result.h"

namespace herdc::dockerfile {

/// A normalized image reference.
struct ImageName {
  std::string repository;  ///< Includes the registry: "docker.io/library/postgres".
  std::string tag;         ///< Empty only if there is a digest.
  std::string digest;      ///< "sha256:…", or empty.

  /// Returns "REPOSITORY[:TAG][@DIGEST]".
  std::string text() const;
};

/// Parses and normalizes a reference as Docker does: `postgres` is "docker.io/library/postgres:latest".
///
/// Fails with the reason if `text` is not a valid reference, or if its digest is not a SHA-256.
/// Source: github.com/distribution/reference, `normalize.go` and `regexp.go`.
Result<ImageName> parse_image_name(std::string_view text);

}  // namespace herdc::dockerfile
