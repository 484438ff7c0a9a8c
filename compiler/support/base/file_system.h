#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "compiler/support/base/result.h"

namespace herdc {

enum class FileKind { missing, regular, directory, symlink, other };

struct FileStatus {
  FileKind kind = FileKind::missing;
  bool executable = false;  ///< any execute bit of a regular file
  std::uint64_t size = 0;
};

/// The read-only interface through which the compiler accesses all files.
///
/// Paths are relative to the project root, use `/`, and are normalized; the root is "". Paths that start
/// with `..` exist only within the project's repository. Symbolic links are never followed, so no path can
/// escape it.
class FileSystem {
 public:
  virtual ~FileSystem() = default;
  /// Returns the kind, size and executable bit of `path`. An inaccessible path is reported as missing.
  virtual FileStatus status(const std::string& path) const = 0;
  /// Reads a regular file. Fails for any other kind of file, or one larger than `max_bytes`.
  virtual Result<std::string> read(const std::string& path, std::uint64_t max_bytes) const = 0;
  /// Lists the names in a directory, sorted bytewise.
  virtual Result<std::vector<std::string>> list(const std::string& path) const = 0;
  /// Reads `size` bytes of a regular file, starting at `offset`. Returns fewer only at the end of the file.
  virtual Result<std::string> read_part(const std::string& path, std::uint64_t offset,
                                        std::size_t size) const {
    const auto bytes = read(path, UINT64_MAX - 1);
    if (!bytes) return bytes.failure();
    return offset < bytes->size() ? bytes->substr(offset, size) : "";
  }
  /// Returns the target of a symbolic link. Fails for any other kind of file.
  virtual Result<std::string> read_link(const std::string& path) const {
    return Failure{"`" + path + "` is not a symbolic link"};
  }
  /// Returns true if it is known without reading that a file is stored with exactly `bytes`. False says
  /// nothing.
  virtual bool is_stored_as([[maybe_unused]] const std::string& path,
                            [[maybe_unused]] std::string_view bytes) const {
    return false;
  }
  /// Returns the path of the root in its repository, or "" if it is the top or in no repository.
  virtual std::string location() const { return ""; }

  using Summarize = std::function<Result<std::string>()>;
  /// Returns the result of `summarize`, which must depend only on the path and the contents of a regular
  /// file. An implementation may cache it under `kind`, so that an unchanged file is not read again.
  virtual Result<std::string> summary([[maybe_unused]] const std::string& path,
                                      [[maybe_unused]] std::string_view kind,
                                      const Summarize& summarize) const {
    return summarize();
  }
};

/// Returns the directory part of a relative path: "a/b" for "a/b/c", and "" for "a".
inline std::string parent_path(std::string_view path) {
  const auto slash = path.rfind('/');
  return slash == std::string_view::npos ? "" : std::string(path.substr(0, slash));
}

/// Returns the last component of a path.
inline std::string base_name(std::string_view path) {
  return std::string(path.substr(path.rfind('/') + 1));
}

/// Joins two paths with a slash. Either may be empty.
inline std::string join_path(std::string_view directory, std::string_view name) {
  return std::string(directory).append(directory.empty() || name.empty() ? "" : "/").append(name);
}

/// Removes `.`, empty components and each `..` that has a directory before it from a relative path.
std::string normalize_path(std::string_view path);

/// Counts the `..` at the start of a normalized path.
std::size_t levels_up(std::string_view path);

/// Returns one `..` for each component of `directory`: "../.." for "a/b".
std::string path_to_top(std::string_view directory);

/// Returns whether `path` is `directory` or below it. Both are normalized, and both may be absolute.
bool is_within(std::string_view path, std::string_view directory);

}  // namespace herdc
