#include "compiler/output/file_reader.h"

#include "compiler/output/paths.h"

namespace herdc::output {

Status FileReader::open_parent(const std::string& path) {
  auto parent = parent_of(path);
  if (directory_ && parent == directory_path_) return success();
  auto opened = tree_.open_below(parent);
  if (!opened) return opened.failure();
  directory_.emplace(std::move(*opened));
  directory_path_ = std::move(parent);
  return success();
}

Result<std::string> FileReader::read(const std::string& path, Entry* read) {
  if (const auto status = open_parent(path); !status) return status.failure();
  return directory_->read(leaf_of(path), max_file_bytes, read);
}

}  // namespace herdc::output
