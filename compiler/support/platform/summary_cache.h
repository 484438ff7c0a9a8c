#pragma once

#include <string>
#include <unordered_map>

#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/environment.h"

namespace herdc::platform {

/// Keeps the results of `FileSystem::summary` for one working tree in the user's cache directory.
///
/// A file counts as unchanged while its inode, size and ctime are, which a checkout or an archive cannot
/// choose. I/O errors only disable the cache.
class SummaryCache {
 public:
  /// Loads the summaries that this executable has stored for the working tree at `top`.
  SummaryCache(const std::string& top, const Environment& environment);
  SummaryCache(const SummaryCache&) = delete;
  /// Stores the summaries that were used, if any of them is new.
  ~SummaryCache();

  /// Returns the summary of the file at `path`, whose metadata `file` was read after the cache was loaded.
  Result<std::string> get(const std::string& path, const Entry& file, std::string_view kind,
                          const FileSystem::Summarize& summarize);

 private:
  struct Summary {
    std::string text;
    bool is_used = false;
  };

  std::string file_;   ///< empty if the cache is disabled
  std::string owner_;  ///< a digest of the executable's identity and the path of the working tree
  std::int64_t settled_before_ = 0;  ///< a later ctime, in nanoseconds, could be that of another change too
  std::unordered_map<std::string, Summary> summaries_;
  bool has_new_summary_ = false;
};

/// Wraps `files`, the result of `open_working_tree(directory)`, so that `summary` reads a file only if it has
/// changed since this run or an earlier one has read it.
std::unique_ptr<FileSystem> with_summary_cache(std::unique_ptr<FileSystem> files,
                                               const std::string& directory, const Environment& environment);

}  // namespace herdc::platform
