#include "compiler/formats/oci/archive.h"

#include <fmt/format.h>

#include <cerrno>
#include <map>

#include "compiler/formats/oci/decompress.h"
#include "compiler/formats/oci/manifests.h"
#include "compiler/formats/oci/tar.h"
#include "compiler/support/base/file_system.h"
#include "compiler/support/base/text.h"

namespace herdc::oci {
namespace {

ByteStream counted(ByteStream input, Budget& budget) {
  return [input = std::move(input), &budget] {
    auto chunk = input();
    if (chunk) budget.count_read(chunk->size());
    return chunk;
  };
}

/// Returns the member that a link refers to, or std::nullopt if it leaves the archive.
std::optional<std::string> link_target(const TarEntry& link) {
  std::string_view target = link.target;
  if (target.starts_with('/')) return std::nullopt;
  auto directory = link.kind == TarEntry::Kind::symlink ? parent_path(link.path) : "";
  for (; target.starts_with("../") && !directory.empty(); target.remove_prefix(3)) {
    directory = parent_path(directory);
  }
  return normalize_member(join_path(directory, target));
}

/// The files of a tar archive. `docker save` stores a repeated layer as a link to its first copy.
class Members {
 public:
  Members(Budget& budget, BlobSink* copies) : budget_(budget), copies_(copies) {}

  Status add(const TarEntry& entry, const ByteStream& contents) {
    using enum TarEntry::Kind;
    if (entry.kind == sparse || entry.kind == other) {
      return Failure{fmt::format("member `{}` is a sparse file, a device or a FIFO", entry.path)};
    }
    if (!entry.is_portable) {
      return Failure{
          fmt::format("member `{}` has a tar header that Docker may read differently", entry.path)};
    }
    if (entry.kind == directory) return success();
    if (entry.is_absolute) return Failure{fmt::format("member `/{}` is outside the archive", entry.path)};
    has_legacy_image_ |= base_name(entry.path) == "json";
    if (auto kept = budget_.count_kept(sizeof entry + 2 * entry.path.size() + entry.target.size()); !kept) {
      return kept;
    }
    if (entry.kind != regular) return add_link(entry);
    auto blob = read_blob(contents, budget_, copies_);
    if (!blob) return blob.failure();
    layout_paths_.insert("blobs/" + replace_all(blob->digest, ":", "/"));
    blobs_.emplace(entry.path, std::move(*blob));
    return success();
  }

  Status check_links() const {
    for (const auto& [path, target] : links_) {
      if (!blobs_.contains(target)) {
        return Failure{
            fmt::format("member `{}` links to `{}`, which is not a file in the archive", path, target)};
      }
    }
    return success();
  }

  /// Without `manifest.json`, the classic image store ignores `index.json` and loads each `DIRECTORY/json`.
  /// Source: Moby 26, `legacyLoad` in `image/tarexport/load.go`.
  Status check_format() const {
    if (!has_legacy_image_ || blobs_.contains("manifest.json")) return success();
    return Failure{"it has an image in the format of Docker before 1.10"};
  }

  Result<const Blob*> find(const std::string& path) const {
    const auto link = links_.find(path);
    const auto blob = blobs_.find(link == links_.end() ? path : link->second);
    if (blob != blobs_.end()) return &blob->second;
    // containerd finds a blob by its contents, so it would not treat this one as missing.
    if (layout_paths_.contains(path)) return Failure{fmt::format("`{}` is stored under another name", path)};
    return nullptr;
  }

 private:
  Status add_link(const TarEntry& link) {
    const auto target = link_target(link);
    if (!target) {
      return Failure{
          fmt::format("member `{}` links to `{}`, which is outside the archive", link.path, link.target)};
    }
    links_.emplace(link.path, *target);
    return success();
  }

  Budget& budget_;
  BlobSink* copies_;
  std::map<std::string, Blob> blobs_;
  std::map<std::string, std::string> links_;
  std::set<std::string> layout_paths_;  ///< the path that each file would have in an OCI layout
  bool has_legacy_image_ = false;
};

}  // namespace

Result<std::vector<Image>> read_archive(const ByteStream& input, std::uint64_t unpack_allowance,
                                        Detail detail, BlobSink* copies) {
  Budget budget(unpack_allowance, detail);
  auto peeked = peek(counted(input, budget));
  if (!peeked) return peeked.failure();
  Members members(budget, copies);
  const auto read =
      read_tar(decompress(std::move(*peeked), budget), EndMarker::required,
               [&](const auto& entry, const auto& contents) { return members.add(entry, contents); });
  if (!read) return read.failure();
  if (const auto links = members.check_links(); !links) return links.failure();
  if (const auto format = members.check_format(); !format) return format.failure();
  return collect_images([&](const std::string& path) { return members.find(path); }, budget);
}

Result<std::vector<Image>> read_layout(const FileOpener& open, std::uint64_t unpack_allowance, Detail detail,
                                       std::map<std::string, Blob> blobs) {
  Budget budget(unpack_allowance, detail);
  const auto find = [&](const std::string& path) -> Result<const Blob*> {
    if (const auto known = blobs.find(path); known != blobs.end()) return &known->second;
    auto file = open(path);
    if (!file && file.failure().error_number == ENOENT) return nullptr;
    if (!file) return file.failure();
    auto blob = read_blob(counted(std::move(*file), budget), budget);
    if (!blob) return blob.failure();
    return &blobs.emplace(path, std::move(*blob)).first->second;
  };
  return collect_images(find, budget);
}

}  // namespace herdc::oci
