#include "compiler/formats/oci/tar.h"

#include <archive.h>
#include <archive_entry.h>
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <unordered_map>
#include <unordered_set>

#include "compiler/formats/oci/tar_headers.h"

namespace herdc::oci {
namespace {

constexpr std::size_t max_members = 1'000'000;
constexpr std::size_t max_name_bytes = 4096;  // PATH_MAX
constexpr std::uint64_t end_marker_bytes = 1024;
/// libarchive keeps extended headers and sparse maps in memory, and does not limit the latter.
constexpr std::uint64_t max_header_bytes = 1u << 20;
constexpr std::size_t max_chunk_bytes = 256u << 10;

/// Returns the length of `bytes` without its trailing zeros.
std::size_t without_zeros(std::string_view bytes) {
  static constexpr char zeros[4096] = {};
  while (bytes.ends_with(std::string_view(zeros, sizeof zeros))) bytes.remove_suffix(sizeof zeros);
  return bytes.find_last_not_of('\0') + 1;
}

TarEntry::Kind member_kind(archive_entry* header) {
  using enum TarEntry::Kind;
  if (archive_entry_hardlink(header) != nullptr) return hardlink;
  switch (archive_entry_filetype(header)) {
    case AE_IFREG:
      return archive_entry_sparse_count(header) > 0 ? sparse : regular;
    case AE_IFDIR:
      return directory;
    case AE_IFLNK:
      return symlink;
    default:
      return other;
  }
}

std::string describe_device(archive_entry* header) {
  const auto type = archive_entry_filetype(header);
  if (type != AE_IFBLK && type != AE_IFCHR) return "FIFO";
  return fmt::format("{} device {}:{}", type == AE_IFBLK ? "block" : "character",
                     archive_entry_rdevmajor(header), archive_entry_rdevminor(header));
}

void read_attributes(archive_entry* header, TarEntry& entry) {
  entry.mode = archive_entry_perm(header) & 07777;
  entry.uid = archive_entry_uid(header);
  entry.gid = archive_entry_gid(header);
  if (entry.kind == TarEntry::Kind::other) entry.device = describe_device(header);
  const char* name = nullptr;
  const void* value = nullptr;
  std::size_t size = 0;
  archive_entry_xattr_reset(header);
  while (archive_entry_xattr_next(header, &name, &value, &size) == ARCHIVE_OK) {
    // The list starts with the last one in the header, which is the one that counts.
    entry.xattrs.emplace(name, std::string_view(static_cast<const char*>(value), size));
  }
}

Result<TarEntry> describe_member(archive_entry* header) {
  const auto text = [](const char* value) { return std::string_view(value != nullptr ? value : ""); };
  const auto kind = member_kind(header);
  const bool is_hardlink = kind == TarEntry::Kind::hardlink;
  const auto name = text(archive_entry_pathname(header));
  const auto target = text(is_hardlink ? archive_entry_hardlink(header) : archive_entry_symlink(header));
  if (std::max(name.size(), target.size()) > max_name_bytes) {
    return Failure{fmt::format("a member has a name of more than {} bytes", max_name_bytes)};
  }
  auto path = normalize_member(name);
  if (!path) return Failure{fmt::format("member `{}` is outside the archive", name)};
  if (is_hardlink && !normalize_member(target)) {
    return Failure{fmt::format("member `{}` links to `{}`, which is outside the archive", name, target)};
  }
  const auto size = archive_entry_size(header);
  // Go's reader expects no contents after a link, so it would take them for further members.
  const bool has_contents = kind == TarEntry::Kind::regular || kind == TarEntry::Kind::sparse;
  if (size < 0 || (size > 0 && !has_contents)) {
    return Failure{fmt::format("member `{}` has an invalid size", name)};
  }
  return TarEntry{kind, std::move(*path), name.starts_with('/'), std::string(target),
                  static_cast<std::uint64_t>(size)};
}

/// Detects members that would overwrite others. Stores only hashes, so that memory does not depend on the
/// length of names. A collision can reject an archive, but never accept one.
class MemberNames {
 public:
  Status add(const TarEntry& entry) {
    std::uint64_t hash = 14695981039346656037u;  // FNV-1a, which yields the hash of each parent on the way
    for (const char c : entry.path) {
      if (c == '/' && symlinks_.contains(hash)) {
        return Failure{fmt::format("member `{}` is below a symbolic link", entry.path)};
      }
      hash = (hash ^ static_cast<unsigned char>(c)) * 1099511628211u;
    }
    const bool is_directory = entry.kind == TarEntry::Kind::directory;
    const auto [known, is_new] = is_directory_.emplace(hash, is_directory);
    if (!is_new && !(is_directory && known->second)) {  // ko and Bazel repeat directories
      return Failure{fmt::format("it has a duplicate member `{}`", entry.path)};
    }
    if (entry.kind == TarEntry::Kind::symlink) symlinks_.insert(hash);
    if (++count_ > max_members) return Failure{fmt::format("it has more than {} members", max_members)};
    return success();
  }

 private:
  std::unordered_map<std::uint64_t, bool> is_directory_;
  std::unordered_set<std::uint64_t> symlinks_;
  std::size_t count_ = 0;
};

class TarReader {
 public:
  explicit TarReader(const ByteStream& input) : input_(input) {
    if (!archive_) throw std::bad_alloc();
    archive_read_support_format_tar(archive_.get());
  }

  Status read(EndMarker end, const TarVisitor& visit) {
    if (archive_read_open(archive_.get(), this, nullptr, supply, nullptr) != ARCHIVE_OK) {
      return failure_.value_or(Failure{"it is not a tar archive"});
    }
    const ByteStream contents = [this] { return next_contents(); };
    for (MemberNames names;;) {
      archive_entry* header = nullptr;
      limit_ = position_ + max_header_bytes;
      needed_from_ = consumed();
      const int status = archive_read_next_header(archive_.get(), &header);
      limit_ = UINT64_MAX;
      if (status == ARCHIVE_EOF) return finish(end);
      if (status != ARCHIVE_OK && !is_about_locale(status)) return fail();
      auto entry = describe_member(header);
      if (!entry) return entry.failure();
      read_attributes(header, *entry);
      entry->is_portable = has_portable_headers(last_headers(), entry->kind == TarEntry::Kind::directory);
      if (auto added = names.add(*entry); !added) return added;
      if (auto visited = visit(*entry, contents); !visited) return visited;
      if (auto skipped = drain(contents); !skipped) return skipped;
    }
  }

 private:
  static la_ssize_t supply(archive*, void* reader, const void** buffer) {
    auto& self = *static_cast<TarReader*>(reader);
    const auto chunk = self.next_input();
    if (!chunk) {
      self.failure_ = chunk.failure();
      return -1;
    }
    *buffer = chunk->data();
    return static_cast<la_ssize_t>(chunk->size());
  }

  std::uint64_t consumed() const {
    return static_cast<std::uint64_t>(archive_filter_bytes(archive_.get(), 0));
  }

  /// Returns the header blocks of the current member, before its contents are read.
  std::string_view last_headers() const {
    const auto begin = static_cast<std::uint64_t>(archive_read_header_position(archive_.get()));
    return std::string_view(recent_).substr(recent_.size() - (position_ - begin), consumed() - begin);
  }

  Result<std::string_view> next_input() {
    if (failure_) return *failure_;
    if (position_ > limit_) return Failure{"a tar header is larger than 1 MiB"};
    if (pending_.empty()) {
      const auto chunk = input_();
      if (!chunk) return chunk;
      pending_ = *chunk;
    }
    const auto chunk = pending_.substr(0, max_chunk_bytes);
    pending_.remove_prefix(chunk.size());
    if (const auto size = without_zeros(chunk); size > 0) end_of_data_ = position_ + size;
    recent_.erase(0, recent_.size() - (position_ - needed_from_));
    recent_ += chunk;
    position_ += chunk.size();
    at_end_ = chunk.empty();
    return chunk;
  }

  Result<std::string_view> next_contents() {
    const void* data = nullptr;
    std::size_t size = 0;
    la_int64_t offset = 0;
    while (size == 0) {
      needed_from_ = consumed();
      const int status =
          failure_ ? ARCHIVE_FATAL : archive_read_data_block(archive_.get(), &data, &size, &offset);
      if (status == ARCHIVE_EOF) return std::string_view();
      if (status != ARCHIVE_OK) return fail();
    }
    return std::string_view(static_cast<const char*>(data), size);
  }

  /// libarchive stops at the first zero block, and also accepts an archive that ends without one.
  Status finish(EndMarker end) {
    const auto marker = static_cast<std::uint64_t>(archive_read_header_position(archive_.get()));
    while (end_of_data_ <= marker && !at_end_) {
      needed_from_ = position_;
      if (const auto chunk = next_input(); !chunk) return chunk.failure();
    }
    if (failure_) return *failure_;
    if (end_of_data_ > marker) return Failure{"it has trailing data after the end of the tar archive"};
    if (end == EndMarker::required && position_ < marker + end_marker_bytes) {
      return Failure{"it is truncated"};
    }
    return success();
  }

  std::string_view error_text() const {
    const char* text = archive_error_string(archive_.get());
    return text != nullptr ? text : "unknown error";
  }

  /// libarchive warns about names that are not ASCII, and then returns their bytes unchanged.
  bool is_about_locale(int status) const {
    return status == ARCHIVE_WARN && error_text().ends_with("to current locale.");
  }

  Failure fail() {
    if (!failure_) {
      failure_ =
          Failure{at_end_ ? "it is truncated" : fmt::format("its tar data is corrupt ({})", error_text())};
    }
    return *failure_;
  }

  const ByteStream& input_;
  std::string_view pending_;
  std::uint64_t position_ = 0;     ///< bytes passed to libarchive
  std::uint64_t end_of_data_ = 0;  ///< the position after the last nonzero byte
  std::string recent_;             ///< the last bytes before `position_`
  std::uint64_t needed_from_ = 0;  ///< the position from which `recent_` must keep them
  std::uint64_t limit_ = UINT64_MAX;
  bool at_end_ = false;
  std::optional<Failure> failure_;
  std::unique_ptr<archive, int (*)(archive*)> archive_{archive_read_new(), archive_read_free};
};

}  // namespace

std::optional<std::string> normalize_member(std::string_view path) {
  std::string result;
  for (std::size_t begin = 0, end = 0; begin < path.size(); begin = end + 1) {
    end = std::min(path.find('/', begin), path.size());
    const auto part = path.substr(begin, end - begin);
    if (part == "..") return std::nullopt;
    if (!part.empty() && part != ".") result.append(result.empty() ? "" : "/").append(part);
  }
  return result;
}

Status read_tar(const ByteStream& input, EndMarker end, const TarVisitor& visit) {
  return TarReader(input).read(end, visit);
}

}  // namespace herdc::oci
