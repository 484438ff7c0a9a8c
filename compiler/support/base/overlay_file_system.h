#pragma once

#include <map>
#include <memory>
#include <set>

#include "compiler/support/base/file_system.h"

namespace herdc {

/// Overlays a project with files that have not been written.
class OverlayFileSystem : public FileSystem {
 public:
  explicit OverlayFileSystem(const FileSystem& files) : files_(&files) {}
  explicit OverlayFileSystem(std::unique_ptr<FileSystem> files)
      : files_(files.get()), owned_(std::move(files)) {}

  FileStatus status(const std::string& path) const override {
    const auto status = files_->status(path);
    const auto found = contents.find(path);
    if (status.kind == FileKind::missing && !new_names(path).empty()) return {FileKind::directory};
    return found == contents.end() ? status
                                   : FileStatus{FileKind::regular, status.executable, found->second.size()};
  }
  Result<std::string> read(const std::string& path, std::uint64_t max_bytes) const override {
    const auto found = contents.find(path);
    return found == contents.end() ? files_->read(path, max_bytes) : Result<std::string>(found->second);
  }
  Result<std::vector<std::string>> list(const std::string& path) const override {
    auto names = new_names(path);
    const auto existing = files_->list(path);
    if (!existing && names.empty()) return existing;
    if (existing) names.insert(existing->begin(), existing->end());
    return std::vector(names.begin(), names.end());
  }
  Result<std::string> read_part(const std::string& path, std::uint64_t offset,
                                std::size_t size) const override {
    const auto found = contents.find(path);
    if (found == contents.end()) return files_->read_part(path, offset, size);
    return found->second.substr(std::min<std::uint64_t>(offset, found->second.size()), size);
  }
  Result<std::string> read_link(const std::string& path) const override { return files_->read_link(path); }
  std::string location() const override { return files_->location(); }
  Result<std::string> summary(const std::string& path, std::string_view kind,
                              const Summarize& summarize) const override {
    return contents.contains(path) ? summarize() : files_->summary(path, kind, summarize);
  }

  std::map<std::string, std::string> contents;  ///< by path

 private:
  /// Returns the entries of `directory` that the paths in `contents` imply.
  std::set<std::string> new_names(const std::string& directory) const {
    const auto prefix = directory.empty() ? "" : directory + "/";
    std::set<std::string> names;
    for (const auto& [path, bytes] : contents) {
      if (path != directory && is_within(path, directory)) {
        names.insert(path.substr(prefix.size(), path.find('/', prefix.size()) - prefix.size()));
      }
    }
    return names;
  }

  const FileSystem* files_;
  std::unique_ptr<FileSystem> owned_;
};

}  // namespace herdc
