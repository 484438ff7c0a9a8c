#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <string>

#include "compiler/output/manifest.h"

namespace herdc::output {

/// The manifest that a tree had a moment ago.
struct Seen {
  Entry entry;
  std::shared_ptr<const Manifest> manifest;

  /// Null unless it is still the same file, and unchanged.
  std::shared_ptr<const Manifest> manifest_of(const Directory& tree) const;
};

/// All trees below a directory.
struct SeenTrees {
  std::map<std::string, Seen> by_name;
  const Seen& of(const std::string& name) const;  ///< nothing seen of one that was not there
};

/// Until there is `enough`: a build does so beside its compilation.
SeenTrees look_at_trees(const std::string& output_directory, const std::atomic<bool>& enough);

}  // namespace herdc::output
