#pragma once

#include <optional>
#include <string>

#include "compiler/output/directory.h"

namespace herdc::output {

/// Reads files of a tree by their paths. When they come sorted, their directory is mostly the
/// one that is open already.
class FileReader {
 public:
  explicit FileReader(const Directory& tree) : tree_(tree) {}

  /// As Directory::read does, files of at most `max_file_bytes`.
  Result<std::string> read(const std::string& path, Entry* read = nullptr);

 private:
  Status open_parent(const std::string& path);

  const Directory& tree_;
  std::optional<Directory> directory_;
  std::string directory_path_;
};

}  // namespace herdc::output
