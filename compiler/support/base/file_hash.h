#pragma once

#include <string>

#include "compiler/support/base/file_system.h"
#include "compiler/support/base/hash.h"

namespace herdc {

/// Returns the digest of a regular file of any size, in the format of `sha256`. Fails if it cannot be read.
inline Result<std::string> hash_file(const FileSystem& files, const std::string& path) {
  constexpr std::size_t part_bytes = 16u << 20;
  Sha256 hash;
  for (std::uint64_t offset = 0;; offset += part_bytes) {
    const auto part = files.read_part(path, offset, part_bytes);
    if (!part) return part.failure();
    hash.update(*part);
    if (part->size() < part_bytes) return hash.finish();
  }
}

}  // namespace herdc
