#pragma once

#include <map>
#include <memory>

#include "compiler/support/base/file_system.h"

namespace herdc::cli {

/// Overlays a project with files that have not been written. `list` does not show new files.
class OverlayFileSystem : public FileSystem {
 public:
  explicit OverlayFileSystem(const FileSystem& files) : files_(&files) {}
  explicit OverlayFileSystem(std::unique_ptr<FileSystem> files)
      : files_(files.get()), owned_(std::move(files)) {}

  FileStatus status(const std::string& path) const override {
    const auto status = files_->status(path);
    const auto found = contents.find(path);
    return found == contents.end() ? status
                                   : FileStatus{FileKind::regular, status.executable, found->second.size()};
  }
  Result<std::string> read(const std::string& path, std::uint64_t max_bytes) const override {
    const auto found = contents.find(path);
    return found == contents.end() ? files_->read(path, max_bytes) : Result<std::string>(found->second);
  }
  Result<std::vector<std::string>> list(const std::string& path) const override { return files_->list(path); }
  Result<std::string> read_part(const std::string& path, std::uint64_t offset,
                                std::size_t size) const override {
    return files_->read_part(path, offset, size);
  }
  Result<std::string> read_link(const std::string& path) const override { return files_->read_link(path); }

  std::map<std::string, std::string> contents;  ///< by path

 private:
  const FileSystem* files_;
  std::unique_ptr<FileSystem> owned_;
};

}  // namespace herdc::cli
