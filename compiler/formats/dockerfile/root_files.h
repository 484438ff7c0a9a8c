#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

/// Recognizes root file systems, such as the output of `docker export`, by the names of their files.
namespace herdc::dockerfile {

struct RootFileSystem {
  std::string path;                ///< The directory or the archive.
  std::vector<std::string> files;  ///< The files that identify it, or the archive.
  std::string evidence;            ///< "has `bin/sh` and `etc/passwd`"
};

/// Returns up to `size` bytes of a file, starting at `offset`, or an empty string at its end or after an
/// error.
using ReadPart = std::function<std::string(std::uint64_t offset, std::size_t size)>;

/// Returns the evidence that a file of `size` bytes is an archive or a disk image of a root file system.
///
/// Returns an empty string for any other file. Lists tar, cpio and zip archives, up to 256 MiB into a
/// compressed stream (gzip, bzip2, xz or zstd), and does not open nested archives.
std::string packed_root_evidence(const ReadPart& read, std::uint64_t size);
std::string packed_root_evidence(std::string_view bytes);

/// Returns the root file systems among `files`, which maps each path to its `packed_root_evidence`.
std::vector<RootFileSystem> root_file_systems(const std::map<std::string, std::string>& files);

}  // namespace herdc::dockerfile
