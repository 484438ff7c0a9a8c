#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "compiler/support/platform/git_process.h"
#include "compiler/support/platform/summary_cache.h"

namespace herdc::platform {

/// The files that git would commit now. Like `GitRepository`, it runs no program that the repository names.
///
/// The paths that its functions take are those of the command line: absolute, or relative to the working
/// directory.
class GitIndex {
 public:
  /// Reads the index of the repository that contains `directory`. Fails if there is no repository, or if a
  /// merge conflict is unresolved.
  static Result<std::unique_ptr<GitIndex>> open(const std::string& directory, Environment& environment);

  enum class Scope {
    tracked,
    inputs,  ///< also ignored files and those of submodules, which come from the working tree
  };
  /// Opens `directory` and the rest of the repository. A file with a filter comes from the working tree. The
  /// result refers to this object, and caches its summaries.
  std::unique_ptr<FileSystem> files(const std::string& directory, Scope scope);

  /// Returns whether `path` is an ignored file, or is in an ignored directory or a submodule.
  bool is_external(const std::string& path) const { return is_below_external(locate(path)); }

  struct Blob {
    FileKind kind = FileKind::regular;  ///< `directory` for a submodule
    bool executable = false;
    std::string object;
    bool is_checked_out = true;  ///< the working copy has no unstaged change
  };
  /// Returns the entries of the index below `directory`, by their paths relative to it.
  std::map<std::string, Blob> blobs_below(const std::string& directory) const;

  /// Returns whether `blob`, the entry of `path`, is a regular file with exactly `bytes`, or their Git LFS
  /// pointer.
  bool has_contents(const std::string& path, const Blob& blob, std::string_view bytes) const;

 private:
  class View;

  GitIndex(GitRepository::Pointer repository, DiskFileSystem checkout, Environment& environment);

  Status read_entries();
  Status read_status();
  void add_to_directories(std::string path, Scope scope);

  /// Converts a path to one relative to the top of the repository, which the other members use.
  std::string locate(const std::string& path) const;
  bool is_below_external(std::string path) const;

  const GitRepository::Pointer repository_;  ///< opened at its top
  const DiskFileSystem checkout_;
  SummaryCache summaries_;
  std::string base_;           ///< the argument of `open`, made absolute
  std::string base_location_;  ///< the same directory, relative to the top
  std::map<std::string, Blob> blobs_;
  std::set<std::string> external_;  ///< ignored files and directories, and submodules
  /// The names in each directory, each with the smallest scope that has it.
  std::map<std::string, std::map<std::string, Scope>> directories_{{"", {}}};
};

}  // namespace herdc::platform
