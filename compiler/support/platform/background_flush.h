#pragma once

#include <future>

#include "compiler/support/platform/disk.h"

namespace herdc::platform {

/// Flushes the file system of a directory again and again while many files are created, so that a later
/// `Directory::sync_file_system` has little left to wait for. Only that call makes them durable.
class BackgroundFlush {
 public:
  /// `directory` must outlive this object.
  explicit BackgroundFlush(const Directory& directory);
  BackgroundFlush(const BackgroundFlush&) = delete;
  BackgroundFlush& operator=(const BackgroundFlush&) = delete;
  ~BackgroundFlush() { (void)finish(); }

  /// Waits for the flush that is under way. Returns the failure of any flush, which a later one may not
  /// repeat.
  Status finish();

 private:
  std::promise<void> stop_;
  std::future<Status> result_;
};

}  // namespace herdc::platform
