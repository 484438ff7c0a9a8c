#pragma once

#include <sys/types.h>

#include <cerrno>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "compiler/support/base/file_system.h"
#include "compiler/support/base/result.h"

namespace herdc::platform {

/// An owned file descriptor.
class Descriptor {
 public:
  explicit Descriptor(int fd) : fd_(fd) {}
  Descriptor(Descriptor&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  Descriptor& operator=(Descriptor&& other) noexcept;
  ~Descriptor();
  int get() const { return fd_; }
  int release() { return std::exchange(fd_, -1); }

 private:
  int fd_;
};

/// The metadata of a directory entry. Describes a symbolic link itself, not its target.
struct Entry {
  FileKind kind = FileKind::missing;
  unsigned mode = 0;  ///< the twelve permission bits
  unsigned owner = 0;
  std::uint64_t size = 0;
  std::uint64_t inode = 0;
  std::uint64_t device = 0;
  bool mount_point = false;
  std::int64_t changed = 0;  ///< ctime, in nanoseconds

  bool exists() const { return kind != FileKind::missing; }
  bool operator==(const Entry&) const = default;
};

/// An open directory. Renaming its ancestors does not affect it.
///
/// Each `name` parameter is a single path component. Symbolic links are never followed, so no operation can
/// reach outside the directory, as with RESOLVE_BENEATH and RESOLVE_NO_SYMLINKS of openat2(2).
class Directory {
 public:
  /// Opens `path`. Fails if its last component is a symbolic link.
  static Result<Directory> open(const std::string& path);
  /// Opens a subdirectory by relative path. "" reopens this directory.
  Result<Directory> open_below(const std::string& path) const;
  /// Opens a subdirectory, creating missing components with mode 0755.
  Result<Directory> make_below(const std::string& path) const;
  /// Changes the path that messages use, so that a staging directory is reported under its final name.
  Directory with_display_path(std::string display_path) &&;

  /// Returns the metadata of this directory.
  Entry self() const;
  /// Returns the metadata of `name`. A missing entry is not a failure; see `Entry::exists`.
  Result<Entry> entry(const std::string& name) const;
  Result<std::vector<std::string>> names() const;  ///< sorted bytewise
  Result<bool> empty() const;
  /// Opens a regular file for reading, by relative path. Never blocks on a FIFO. Stores the metadata in
  /// `opened`, if given.
  Result<Descriptor> open_regular(const std::string& path, Entry* opened = nullptr) const;
  /// Reads a regular file of at most `max_bytes`. Never blocks on a FIFO. Stores the metadata in `read`, if
  /// given.
  Result<std::string> read(const std::string& name, std::uint64_t max_bytes, Entry* read = nullptr) const;

  /// Creates a file with exactly `mode`, regardless of the umask. Fails if `name` exists.
  Status create_file(const std::string& name, std::string_view bytes, unsigned mode) const;
  Status create_directory(const std::string& name, unsigned mode) const;
  /// Renames `name`, replacing a file or an empty directory at the destination.
  Status rename_to(const std::string& name, const Directory& to, const std::string& new_name) const;
  Status remove_file(const std::string& name) const;
  Status remove_directory(const std::string& name) const;  ///< must be empty
  Status remove_all(const std::string& name) const;        ///< like `rm -r`

  /// Waits for an exclusive flock(2), which ends when the directory is closed.
  Status lock() const;

  Status sync() const;              ///< fsync(2)
  Status sync_file_system() const;  ///< at least everything below this directory

  int fd() const { return descriptor_.get(); }
  /// Returns the path of `name` for use in messages.
  std::string display_path(std::string_view name = "") const;

 private:
  friend class DiskFileSystem;

  Directory(Descriptor descriptor, std::string display_path)
      : descriptor_(std::move(descriptor)), display_path_(std::move(display_path)) {}
  Result<Descriptor> open_file(const std::string& name, int flags, unsigned mode,
                               std::string_view what) const;

  Descriptor descriptor_;
  std::string display_path_;
};

/// Builds the failure "cannot WHAT `PATH`: REASON" from errno.
Failure system_failure(std::string_view what, std::string_view path);

/// Repeats a system call until it does not fail with EINTR.
template <class Call>
auto uninterrupted(Call call) {
  for (;;) {
    const auto result = call();
    if (result >= 0 || errno != EINTR) return result;
  }
}

/// Read-only access to the files below a directory. No path can escape it; see `Directory`.
class DiskFileSystem : public FileSystem {
 public:
  static Result<DiskFileSystem> open(const std::string& root);

  FileStatus status(const std::string& path) const override;
  Result<std::string> read(const std::string& path, std::uint64_t max_bytes) const override;
  Result<std::vector<std::string>> list(const std::string& path) const override;
  Result<std::string> read_part(const std::string& path, std::uint64_t offset,
                                std::size_t size) const override;
  Result<std::string> read_link(const std::string& path) const override;

  /// Works like `status`, but returns all metadata.
  Entry entry(const std::string& path) const;

 private:
  explicit DiskFileSystem(Directory root) : root_(std::move(root)) {}

  Directory root_;
};

/// A file to write in a project. The functions that take one follow links only in `root`. They fail if a part
/// of `path` is a symbolic link or `.git`, or if `path` leaves the git repository that contains `root`.
struct Destination {
  std::string root;  ///< a directory that the user has chosen
  std::string path;  ///< relative to `root`, and normalized

  /// Splits a path whose directory is the root.
  static Destination in_own_directory(const std::string& path);
  /// Splits a path from the command line. For a file below the working directory, that is the root.
  static Destination from_argument(const std::string& path);
  /// Returns the path for use in messages.
  std::string display_path() const;
};

/// Checks that `create_file` would accept `file`, and changes nothing.
Status check_new_file(const Destination& file);

/// Creates the missing directories above `file`, including its root.
Status make_parents(const Destination& file);

/// Creates `file` with exactly `mode`, and its missing directories. Fails if it exists.
Status create_file(const Destination& file, std::string_view bytes, unsigned mode = 0644);

/// Atomically replaces `file` with `bytes` (mode 0644) using a temporary file, fsync and rename. A failure
/// leaves the old contents in place.
Status replace_file(const Destination& file, std::string_view bytes);

/// Replaces an existing, writable file like `replace_file`, preserving its mode and owner.
Status rewrite_file(const Destination& file, std::string_view bytes);

/// Replaces a file in a cache or a temporary directory of herdc. Unlike `replace_file`, it follows links to
/// the directory, and omits fsync, so a power failure may corrupt the file.
Status replace_cache_file(const std::string& path, std::string_view bytes);

/// Creates a directory and its missing parents.
Status make_directories(const std::string& path);

}  // namespace herdc::platform
