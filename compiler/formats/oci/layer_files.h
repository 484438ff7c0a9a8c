#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace herdc::oci {

/// A summary of the entries of one layer. Paths are absolute and normalized, such as "/etc/passwd".
/// Directories are not counted, because every layer repeats the parents of its files.
struct LayerFiles {
  /// The lists are truncated to this many paths, in archive order. The counts are always exact.
  static constexpr std::size_t max_listed = 200;

  std::size_t written_count = 0;  ///< files, links and devices that the layer adds or changes
  std::size_t removed_count = 0;  ///< whiteouts, not counting the markers of opaque directories
  std::uint64_t bytes = 0;        ///< the total size of the written files
  std::vector<std::string> written;
  std::vector<std::string> removed;  ///< the deleted paths, without the `.wh.` prefix
  /// The written files that interactive sessions leave behind, such as /root/.bash_history.
  std::vector<std::string> session_files;
};

}  // namespace herdc::oci
