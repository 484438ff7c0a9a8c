#pragma once

#include <string>

#include "compiler/output/paths.h"

namespace herdc::output {

/// How long to wait for the lock on the output directory.
struct LockWait {
  int attempts = 300;
  int milliseconds = 50;  ///< delay between attempts
};

/// The directories created for a build. The destructor removes those that are still empty.
class CreatedDirectories {
 public:
  CreatedDirectories() = default;
  CreatedDirectories(CreatedDirectories&&) = default;
  CreatedDirectories& operator=(CreatedDirectories&&) = delete;
  ~CreatedDirectories();
  Status create(const std::string& path);  ///< like `mkdir -p`

 private:
  std::vector<std::string> paths_;  ///< outermost first
};

/// The output directory, opened and locked with flock(2).
///
/// Locking the directory itself avoids a lock file that could go stale or be committed. While the lock is
/// held exclusively, any other staging directory must be left over from a killed build.
class LockedOutput {
 public:
  /// Takes an exclusive lock, creating the directory if necessary. Fails if `wait` runs out.
  static Result<LockedOutput> for_writing(const std::string& path, LockWait wait);
  /// Takes a shared lock on an existing directory. Fails if `wait` runs out.
  static Result<LockedOutput> for_reading(const std::string& path, LockWait wait);

  const Directory& directory() const { return directory_; }

 private:
  LockedOutput(Directory directory, CreatedDirectories created)
      : directory_(std::move(directory)), created_(std::move(created)) {}

  Directory directory_;
  CreatedDirectories created_;  // destroyed first, while the lock is held
};

/// A staging directory `.herdc-XXXXXX` with mode 0700. The destructor removes it recursively unless `keep`
/// was called.
class Stage {
 public:
  static Result<Stage> create(const Directory& parent);
  Stage(Stage&& other) noexcept;
  Stage& operator=(Stage&&) = delete;
  ~Stage();

  const Directory& directory() const { return directory_; }
  const std::string& name() const { return name_; }
  /// Leaves the directory on disk, because crash recovery needs its contents from now on.
  void keep() { owned_ = false; }

 private:
  Stage(const Directory& parent, std::string name, Directory directory)
      : parent_(&parent), name_(std::move(name)), directory_(std::move(directory)) {}

  const Directory* parent_;
  std::string name_;
  Directory directory_;
  bool owned_ = true;
};

/// Lists the staging directories that killed builds of the current user left in `parent`. The caller must
/// hold the lock on the output directory.
Result<std::vector<std::string>> stale_stages(const Directory& parent);

/// A guard that sets the umask to 0, so that files get exactly the requested mode.
class ScopedZeroUmask {
 public:
  ScopedZeroUmask();
  ScopedZeroUmask(const ScopedZeroUmask&) = delete;
  ScopedZeroUmask& operator=(const ScopedZeroUmask&) = delete;
  ~ScopedZeroUmask();

 private:
  mode_t saved_;
};

}  // namespace herdc::output
