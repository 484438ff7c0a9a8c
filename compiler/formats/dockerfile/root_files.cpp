#include "compiler/formats/dockerfile/root_files.h"

#include <archive.h>
#include <archive_entry.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <memory>

#include "compiler/formats/dockerfile/arguments.h"
#include "compiler/support/base/text.h"

namespace herdc::dockerfile {
namespace {

/// A file that belongs to an operating system or a saved image, and not to an application.
struct Marker {
  std::string_view kind;
  std::string_view pattern;
};

constexpr std::array root_markers = {
    Marker{"shell", "bin/sh"},
    Marker{"shell", "bin/bash"},
    Marker{"shell", "usr/bin/sh"},
    Marker{"shell", "usr/bin/bash"},
    Marker{"busybox", "bin/busybox"},
    Marker{"libc", "lib*/ld-*.so*"},
    Marker{"libc", "usr/lib*/ld-*.so*"},
    Marker{"libc", "lib/*/libc.so.6"},
    Marker{"libc", "usr/lib/*/libc.so.6"},
    Marker{"accounts", "etc/passwd"},
    Marker{"release", "etc/os-release"},
    Marker{"release", "usr/lib/os-release"},
    Marker{"packages", "var/lib/dpkg/status"},
    Marker{"packages", "lib/apk/db/installed"},
    Marker{"packages", "var/lib/rpm/*"},
    Marker{"container", ".dockerenv"},
    Marker{"layout", "oci-layout"},
    Marker{"layers", "blobs/sha256/*"},
    Marker{"layers", "*/layer.tar"},
    Marker{"manifest", "manifest.json"},
};

/// Returns the offset in `path` of the components that match `pattern`, if the path ends with them.
std::optional<std::size_t> match_at_end(std::string_view pattern, std::string_view path) {
  auto begin = path.size() + 1;
  for (auto count = std::ranges::count(pattern, '/'); count >= 0; --count) {
    if (begin < 2) return std::nullopt;
    begin = path.rfind('/', begin - 2) + 1;  // npos + 1 is 0
  }
  return matches_pattern(pattern, path.substr(begin)) ? std::optional(begin) : std::nullopt;
}

/// Collects the marker files of each directory.
class RootFinder {
 public:
  void add(std::string_view path) {
    for (const auto& marker : root_markers) {
      if (const auto begin = match_at_end(marker.pattern, path)) {
        markers_[std::string(path.substr(0, *begin))].emplace(marker.kind, path.substr(*begin));
      }
    }
  }

  /// Returns the outermost directories with markers of two kinds; a directory of configuration files may have
  /// one. At the top of an archive, one is enough, except for the common name `manifest.json`.
  std::vector<RootFileSystem> roots(bool is_archive) const {
    std::vector<RootFileSystem> found;
    const std::string* outer = nullptr;
    for (const auto& [prefix, markers] : markers_) {
      const std::size_t needed = is_archive && prefix.empty() && !markers.contains("manifest") ? 1 : 2;
      if (markers.size() < needed || (outer != nullptr && prefix.starts_with(*outer))) continue;
      outer = &prefix;
      auto& root = found.emplace_back(RootFileSystem{std::string(trim(prefix, "/")), {}, {}});
      std::vector<std::string> names;
      for (const auto& [kind, name] : markers) {
        root.files.push_back(prefix + name);
        names.push_back(fmt::format("`{}`", name));
      }
      root.evidence = "has " + enumerate(names);
    }
    return found;
  }

 private:
  /// Maps a directory, with a final slash, to the first file of each kind below it.
  std::map<std::string, std::map<std::string_view, std::string>> markers_;
};

constexpr std::uint64_t max_decompressed_bytes = 256 << 20;

/// Lists the members of an archive with libarchive.
class ArchiveLister {
 public:
  ArchiveLister(const ReadPart& read, std::uint64_t size)
      : read_(read), size_(static_cast<la_int64_t>(size)) {}

  void list(RootFinder& finder) {
    const std::unique_ptr<archive, decltype(&archive_read_free)> reader(archive_read_new(),
                                                                        archive_read_free);
    for (const auto support :
         {archive_read_support_filter_gzip, archive_read_support_filter_bzip2, archive_read_support_filter_xz,
          archive_read_support_filter_zstd, archive_read_support_format_tar, archive_read_support_format_cpio,
          archive_read_support_format_zip}) {
      support(reader.get());
    }
    archive_read_set_seek_callback(reader.get(), seek);
    if (archive_read_open2(reader.get(), this, nullptr, fill, skip, nullptr) != ARCHIVE_OK) return;
    const bool is_compressed = archive_filter_count(reader.get()) > 1;
    for (archive_entry* entry = nullptr;;) {
      const auto status = archive_read_next_header(reader.get(), &entry);
      if (status != ARCHIVE_OK && status != ARCHIVE_WARN) return;
      if (const char* name = archive_entry_pathname(entry)) finder.add(path_in_context(name));
      const auto next = static_cast<std::uint64_t>(archive_filter_bytes(reader.get(), 0)) +
                        static_cast<std::uint64_t>(archive_entry_size(entry));
      if (is_compressed && next > max_decompressed_bytes) return;
    }
  }

 private:
  static la_ssize_t fill(archive*, void* self, const void** buffer) {
    auto& lister = *static_cast<ArchiveLister*>(self);
    lister.buffer_ = lister.read_(static_cast<std::uint64_t>(lister.offset_), 64 << 10);
    lister.offset_ += std::ssize(lister.buffer_);
    *buffer = lister.buffer_.data();
    return std::ssize(lister.buffer_);
  }

  static la_int64_t seek(archive*, void* self, la_int64_t offset, int whence) {
    auto& lister = *static_cast<ArchiveLister*>(self);
    const auto origin = whence == SEEK_SET ? 0 : whence == SEEK_CUR ? lister.offset_ : lister.size_;
    return lister.offset_ =
               origin + std::clamp(offset, -origin, std::max<la_int64_t>(lister.size_ - origin, 0));
  }

  static la_int64_t skip(archive* reader, void* self, la_int64_t count) {
    const auto before = static_cast<ArchiveLister*>(self)->offset_;
    return seek(reader, self, count, SEEK_CUR) - before;
  }

  const ReadPart& read_;
  la_int64_t size_;
  la_int64_t offset_ = 0;
  std::string buffer_;
};

constexpr std::size_t tar_block = 512;

/// Verifies the checksum of a tar header, which is computed with spaces in the checksum field.
bool is_tar(std::string_view bytes) {
  constexpr std::size_t checksum_begin = 148, checksum_end = 156;
  if (bytes.size() < tar_block) return false;
  std::size_t sum = 0, written = 0;
  for (std::size_t i = 0; i < tar_block; ++i) {
    const bool in_sum = i >= checksum_begin && i < checksum_end;
    sum += in_sum ? ' ' : static_cast<unsigned char>(bytes[i]);
    if (in_sum && bytes[i] >= '0' && bytes[i] <= '7') {
      written = written * 8 + static_cast<std::size_t>(bytes[i] - '0');
    }
  }
  return sum == written;
}

/// Returns whether `head` starts a tar, zip or cpio archive, or a gzip, bzip2, xz or zstd stream.
bool starts_archive(std::string_view head) {
  constexpr std::array magics = {"PK\3\4", "07070", "\x1f\x8b", "BZh", "\3757zXZ", "\x28\xb5\x2f\xfd"};
  return std::ranges::any_of(magics, [&](const char* magic) { return head.starts_with(magic); }) ||
         is_tar(head);
}

}  // namespace

std::string packed_root_evidence(const ReadPart& read, std::uint64_t size) {
  const auto head = read(0, tar_block);
  if (head.starts_with(std::string_view("QFI\xfb\0", 5))) return "is a QEMU disk image";
  if (head.starts_with("hsqs")) return "is a SquashFS image";
  if (!starts_archive(head)) return "";
  RootFinder finder;
  ArchiveLister(read, size).list(finder);
  const auto roots = finder.roots(true);
  return roots.empty() ? "" : roots.front().evidence;
}

std::string packed_root_evidence(std::string_view bytes) {
  const auto read = [&](std::uint64_t offset, std::size_t size) {
    return std::string(bytes.substr(offset, size));
  };
  return packed_root_evidence(read, bytes.size());
}

std::vector<RootFileSystem> root_file_systems(const std::map<std::string, std::string>& files) {
  RootFinder finder;
  for (const auto& [path, evidence] : files) finder.add(path);
  auto roots = finder.roots(false);
  const auto directories = roots.size();
  for (const auto& [path, evidence] : files) {
    if (evidence.empty()) continue;
    // A saved image is reported once, and not again for each of its layers.
    const auto end = roots.begin() + static_cast<std::ptrdiff_t>(directories);
    const auto outer = std::find_if(roots.begin(), end, [&, &file = path](const RootFileSystem& root) {
      return root.path.empty() || file.starts_with(root.path + "/");
    });
    if (outer != end) {
      outer->files.push_back(path);
    } else {
      roots.push_back({path, {path}, evidence});
    }
  }
  return roots;
}

}  // namespace herdc::dockerfile
