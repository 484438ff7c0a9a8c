#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "compiler/formats/dockerfile/parse.h"

namespace herdc::dockerfile {

/// The unverified downloads in the file system of one stage. Each is identified by the offset in the
/// Dockerfile of the program that downloads it. Directories are absolute paths.
class StageFiles {
 public:
  /// Records that the file `path` has the content of `download`. Only its base name counts.
  void add_file(std::string_view path, Range download);
  /// Adds the files of a stage that this one copies from or mounts.
  void add_files_of(const StageFiles& other);
  /// Returns the download in the file `path`, which may have wildcards.
  std::optional<Range> file(std::string_view path) const;

  /// Records that `download` is unpacked in `directory`.
  void add_tree(const std::string& directory, Range download);
  /// Records that `directory` has a root file system of another origin, unless a download was there first.
  void add_base(const std::string& directory);
  bool is_base(const std::string& directory) const { return bases_.contains(directory); }
  /// Returns the download that makes up `path`. Only if `is_directory` may that be a part of an archive,
  /// because the path could otherwise be a single file.
  std::optional<Range> tree(const std::string& path, bool is_directory) const;
  void remove_tree(const std::string& directory) { trees_.erase(directory); }
  /// Records that a step creates `path`, so that neither it nor its parents count as parts of an archive.
  void add_own_path(const std::string& path) { own_paths_.insert(path); }

  /// Records that a program has run which may have built new files next to the unpacked ones.
  void note_build() { ++builds_; }
  /// Forgets `download`, because a checksum has verified it.
  void verify(Range download);
  /// Forgets the downloads that are in files. A list of checksums cannot cover one that was only piped.
  void verify_files();
  /// Forgets the download that was unpacked in `path` or above it, because a checksum covers its content.
  void verify_tree(const std::string& path);

 private:
  struct Tree {
    Range download;
    std::size_t builds;  ///< The value of `builds_` when it was unpacked.
  };

  std::map<std::string, Range> files_;
  std::map<std::string, Tree> trees_;
  std::set<std::string> bases_;
  std::set<std::string> own_paths_;
  std::size_t builds_ = 0;
};

}  // namespace herdc::dockerfile
