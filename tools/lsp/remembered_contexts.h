#pragma once

#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "compiler/support/base/overlay_file_system.h"

namespace herdc::lsp {

/// A working tree that examines each file of a build context only once. The overlay stays empty.
///
/// Only the files of contexts are summarized, so all other files are looked up and read each time.
class RememberedContexts : public OverlayFileSystem {
 public:
  using OverlayFileSystem::OverlayFileSystem;

  FileStatus status(const std::string& path) const override;
  Result<std::vector<std::string>> list(const std::string& path) const override;
  Result<std::string> summary(const std::string& path, std::string_view kind,
                              const Summarize& summarize) const override;

 private:
  struct File {
    FileStatus status;
    std::map<std::string, std::string, std::less<>> summaries;  ///< by kind
  };

  mutable std::unordered_map<std::string, File> summarized_;
  /// The names in each directory that has such a file.
  mutable std::unordered_map<std::string, std::vector<std::string>> directories_;
};

}  // namespace herdc::lsp
