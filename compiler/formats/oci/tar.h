#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "compiler/support/base/byte_stream.h"

/// Wraps libarchive's tar reader. Nothing is ever extracted.
namespace herdc::oci {

struct TarEntry {
  enum class Kind { regular, sparse, directory, symlink, hardlink, other };
  Kind kind = Kind::other;
  std::string path;  ///< See `normalize_member`.
  bool is_absolute = false;
  std::string target;  ///< The target of a link, unchanged.
  std::uint64_t size = 0;
  unsigned mode = 0;  ///< The twelve permission bits.
  std::int64_t uid = 0;
  std::int64_t gid = 0;
  std::string device = {};  ///< Describes the kind `other`, such as "block device 8:1".
  std::map<std::string, std::string> xattrs = {};
  /// Whether its headers use only what image builders write. Docker may read other headers differently.
  bool is_portable = false;
};

/// Removes empty and `.` components: "./a//b/" becomes "a/b". Returns std::nullopt if there is a `..`.
std::optional<std::string> normalize_member(std::string_view path);

/// Whether an archive must end with two zero blocks. Some builders omit them from layers, whose digest shows
/// truncation anyway.
enum class EndMarker { required, optional };

/// Receives an entry and its contents, which it need not read.
using TarVisitor = std::function<Status(const TarEntry& entry, const ByteStream& contents)>;

/// Calls `visit` for each entry of an uncompressed tar archive, and reads `input` to its end.
///
/// Fails if `input` or `visit` fails or the archive is malformed. Also fails on what extractors resolve in
/// different ways: duplicate members, `..` in a name, a member below a symbolic link, and trailing data.
Status read_tar(const ByteStream& input, EndMarker end, const TarVisitor& visit);

}  // namespace herdc::oci
