#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "compiler/output/paths.h"

namespace herdc::output {

/// Reads files of a generated directory by path. Keeps the last parent directory open, so sorted paths are
/// fastest.
class FileReader {
 public:
  explicit FileReader(const Directory& tree) : tree_(tree) {}

  /// Reads a file of at most `max_file_bytes`; see `Directory::read`.
  Result<std::string> read(const std::string& path, Entry* read = nullptr);

 private:
  Status open_parent(const std::string& path);

  const Directory& tree_;
  std::optional<Directory> directory_;
  std::string directory_path_;
};

/// The entries of a generated directory, by path. Only directories that herdc manages are traversed; for
/// others, such as `.git`, the snapshot records only whether they are empty.
struct Snapshot {
  std::set<std::string> own;  ///< the managed directories
  std::map<std::string, Entry> entries;
  std::set<std::string> foreign_directories;       ///< directories that herdc does not manage
  std::set<std::string> full_foreign_directories;  ///< the non-empty or unreadable ones
};

/// Scans `tree`, descending only into the directories listed in `own`.
Result<Snapshot> take_snapshot(const Directory& tree, const std::set<std::string>& own);

}  // namespace herdc::output
