#include "compiler/support/platform/summary_cache.h"

#include <fmt/format.h>

#include <chrono>
#include <filesystem>
#include <map>

#include "compiler/support/base/hash.h"
#include "compiler/support/base/overlay_file_system.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/repository.h"
#include "compiler/support/platform/state_directory.h"

namespace herdc::platform {
namespace {

constexpr std::uint64_t max_summary_cache_bytes = 256u << 20;
constexpr std::chrono::seconds coarsest_timestamp(2);  // that of FAT

/// A working tree that remembers its summaries. The overlay stays empty.
class SummarizedTree : public OverlayFileSystem {
 public:
  /// `top` is the root of the repository that contains `files`, and `name` identifies the stored summaries.
  SummarizedTree(std::unique_ptr<FileSystem> files, DiskFileSystem top, const std::string& name,
                 const Environment& environment)
      : OverlayFileSystem(std::move(files)), top_(std::move(top)), stored_(name, environment) {}

  Result<std::string> summary(const std::string& path, std::string_view kind,
                              const Summarize& summarize) const override {
    const auto file = top_.entry(normalize_path(join_path(location(), path)));
    if (file.kind != FileKind::regular) return summarize();
    auto& known = of_this_run_[{std::string(kind), path}];
    if (known.file == file) return known.text;

    auto text = stored_.get(path, file, kind, summarize);
    if (text) known = {file, *text};
    return text;
  }

 private:
  struct Known {
    Entry file;
    std::string text;
  };

  const DiskFileSystem top_;
  mutable SummaryCache stored_;
  /// By kind and path. It also has the files that were written too recently for `stored_`.
  mutable std::map<std::pair<std::string, std::string>, Known> of_this_run_;
};

}  // namespace

// The file has a checksum, which also covers the owner, and then keys and summaries. A NUL precedes each.
SummaryCache::SummaryCache(const std::string& top, const Environment& environment) {
  const auto directory = cache_directory(environment);
  if (directory.empty() || environment.process_identity.empty()) return;
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  settled_before_ = std::chrono::nanoseconds(now - coarsest_timestamp).count();
  owner_ = sha256(environment.process_identity.front() + top);
  file_ = fmt::format("{}/summaries-{}", directory, sha256(top).substr(0, 2));  // at most 256 files

  const auto files = DiskFileSystem::open(directory);
  if (!files) return;
  const auto text = files->read(base_name(file_), max_summary_cache_bytes);
  if (!text || text->empty()) return;
  auto fields = split(*text, std::string_view("\0", 1));
  if (fields.front() != sha256(owner_ + text->substr(fields.front().size()))) return;
  for (std::size_t i = 1; i + 1 < fields.size(); i += 2) {
    summaries_.emplace(std::move(fields[i]), Summary{std::move(fields[i + 1])});
  }
}

SummaryCache::~SummaryCache() {
  if (!has_new_summary_ || !make_directories(parent_path(file_))) return;
  std::string text;
  for (const auto& [key, summary] : summaries_) {
    if (summary.is_used) text += '\0' + key + '\0' + summary.text;
  }
  (void)replace_cache_file(file_, sha256(owner_ + text) + text);
}

Result<std::string> SummaryCache::get(const std::string& path, const Entry& file, std::string_view kind,
                                      const FileSystem::Summarize& summarize) {
  if (file_.empty() || file.changed >= settled_before_) return summarize();
  auto key = fmt::format("{} {} {} {} {}", kind, file.inode, file.size, file.changed, path);
  if (const auto known = summaries_.find(key); known != summaries_.end()) {
    known->second.is_used = true;
    return known->second.text;
  }
  auto text = summarize();
  if (text && text->find('\0') == std::string::npos) {
    summaries_.emplace(std::move(key), Summary{.text = *text, .is_used = true});
    has_new_summary_ = true;
  }
  return text;
}

std::unique_ptr<FileSystem> with_summary_cache(std::unique_ptr<FileSystem> files,
                                               const std::string& directory, const Environment& environment) {
  std::error_code error;
  const auto root = std::filesystem::canonical(directory, error).string();
  if (error) return files;
  auto top = DiskFileSystem::open(find_top(root).value_or(root));
  if (!top) return files;
  // With the same name, this cache and that of git's index would evict each other's entries.
  return std::make_unique<SummarizedTree>(std::move(files), std::move(*top), root + "/.", environment);
}

}  // namespace herdc::platform
