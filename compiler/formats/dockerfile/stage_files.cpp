#include "compiler/formats/dockerfile/stage_files.h"

#include <algorithm>

#include "compiler/formats/dockerfile/arguments.h"
#include "compiler/formats/dockerfile/downloads.h"
#include "compiler/support/base/file_system.h"

namespace herdc::dockerfile {
namespace {

/// Returns a key that stays the same when the file is decompressed.
std::string archive_key(std::string_view path) {
  auto key = file_key(path);
  if (key.ends_with(".tgz")) key.replace(key.size() - 3, 3, "tar");
  for (const auto suffix : compression_suffixes) {
    if (key.ends_with(suffix)) key.resize(key.size() - suffix.size());
  }
  return key;
}

}  // namespace

void StageFiles::add_file(std::string_view path, Range download) {
  const auto key = archive_key(path);
  if (!key.empty() && key != "-" && key != "." && !path.starts_with("/dev/")) files_[key] = download;
}

void StageFiles::add_files_of(const StageFiles& other) {
  files_.insert(other.files_.begin(), other.files_.end());
}

std::optional<Range> StageFiles::file(std::string_view path) const {
  const auto key = archive_key(path);
  const auto matches = [&](const auto& entry) { return matches_pattern(key, entry.first); };
  const bool is_pattern = key != "*" && key.find('*') != std::string::npos;
  const auto found = is_pattern ? std::ranges::find_if(files_, matches) : files_.find(key);
  return found == files_.end() ? std::nullopt : std::optional(found->second);
}

void StageFiles::add_tree(const std::string& directory, Range download) {
  trees_.insert_or_assign(directory, Tree{download, builds_});
}

void StageFiles::add_base(const std::string& directory) {
  if (!trees_.contains(directory)) bases_.insert(directory);
}

std::optional<Range> StageFiles::tree(const std::string& path, bool is_directory) const {
  if (is_base(path)) return std::nullopt;
  if (const auto found = trees_.find(path); found != trees_.end()) return found->second.download;
  if (std::ranges::any_of(own_paths_, [&](const auto& own) { return is_within(own, path); })) {
    return std::nullopt;
  }
  // Archives of containers often have everything in this directory.
  const bool is_root = base_name(path) == "rootfs";
  for (auto parent = path; (is_directory || is_root) && parent != "/";) {
    parent.resize(std::max<std::size_t>(parent.rfind('/'), 1));
    const auto found = trees_.find(parent);
    if (found != trees_.end() && found->second.builds == builds_ && (is_root || !is_base(parent))) {
      return found->second.download;
    }
  }
  return std::nullopt;
}

void StageFiles::verify(Range download) {
  std::erase_if(files_, [&](const auto& entry) { return entry.second.begin == download.begin; });
  std::erase_if(trees_, [&](const auto& entry) { return entry.second.download.begin == download.begin; });
}

void StageFiles::verify_files() {
  while (!files_.empty()) verify(files_.begin()->second);
}

void StageFiles::verify_tree(const std::string& path) {
  std::erase_if(trees_, [&](const auto& entry) { return is_within(path, entry.first); });
}

}  // namespace herdc::dockerfile
