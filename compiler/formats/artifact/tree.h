#pragma once

#include <limits>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/formats/artifact/line_origins.h"
#include "compiler/support/source/source_map.h"

namespace herdc::artifact {

/// A generated file and the source spans that each of its lines comes from.
struct Artifact {
  std::string path;   ///< Relative to the tree and separated by `/`; see `validate_path`.
  std::string owner;  ///< The declaration that produces it: "service zookeeper", or "cluster x" if shared.
  bool executable = false;
  std::string bytes;
  LineOrigins origins;
  /// The digest of `bytes` if they are compiled into herdc, and otherwise empty.
  std::string_view sha256 = {};
};

/// The generated directory of one cluster, held in memory and sorted by path.
struct Tree {
  std::string name;  ///< The cluster's name, which is the subdirectory of the output directory.
  std::map<std::string, Artifact> artifacts;
  std::size_t size = 0;  ///< Total bytes of all files passed to `add`.
  std::size_t max_size = std::numeric_limits<std::size_t>::max();

  /// Adds or replaces a file. Once `max_size` is exceeded, files are counted but not stored.
  void add(Artifact file);
  bool is_too_large() const { return size > max_size; }
};

/// Checks that `path` is safe to write below a tree on any file system. Returns the reason if not, else "".
///
/// Components must match `[A-Za-z0-9._+-]+`, have at most 255 bytes, and neither start with `-` nor end with
/// `.`. Git metadata and Windows device names are rejected.
std::string validate_path(std::string_view path);

/// Finds paths that cannot coexist, because they differ only in case or because one is a file and a parent
/// directory of another. Returns one message per pair.
std::vector<std::string> collisions(const std::vector<std::string_view>& paths);

/// Formats the origins of every line for `--print=artifacts`, as `path:line <- file:line, file:line`.
std::string dump(const Tree& tree, const SourceMap& sources);

}  // namespace herdc::artifact
