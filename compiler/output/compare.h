#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "compiler/output/content.h"
#include "compiler/output/manifest.h"
#include "compiler/output/snapshot.h"

namespace herdc::output {

/// The differences between a generated directory and its desired contents. Each path is in exactly one of the
/// sorted lists.
struct Changes {
  std::vector<std::string> added;
  std::vector<std::string> changed;  ///< different contents or executable bit
  std::vector<std::string> modes;    ///< only other permission bits differ
  std::vector<std::string> removed;  ///< generated earlier and now obsolete
  std::vector<std::string> unchanged;
  std::vector<std::string> foreign;  ///< unmanaged and preserved; directories end in `/`
  /// The files of `changed` and `removed` whose line endings were converted after herdc wrote them.
  std::set<std::string> converted = {};

  bool nothing() const { return added.empty() && changed.empty() && modes.empty() && removed.empty(); }
};

/// The result of comparing a generated directory with its desired contents.
struct Comparison {
  Changes changes;
  /// The manifest on disk. Empty if there is none.
  Manifest manifest;
  /// The managed directories as they are on disk.
  Snapshot snapshot;
  /// The digest that each file of `changes.removed` has on disk.
  std::map<std::string, std::string> removed_digests;
};

/// Compares `tree` with `content`.
///
/// Reports manually edited files, unmanaged files that would be overwritten, an invalid or newer manifest,
/// and a directory that has other files but no manifest. After such an error the result is incomplete and the
/// caller must not write anything.
Result<Comparison> compare(const Directory& tree, const Content& content, DiagnosticSink& sink);

}  // namespace herdc::output
