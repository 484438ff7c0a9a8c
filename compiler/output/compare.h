#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "compiler/output/content.h"
#include "compiler/output/manifest.h"
#include "compiler/output/seen.h"
#include "compiler/output/snapshot.h"

namespace herdc::output {

/// Paths, sorted; each path of the tree in exactly one list.
struct Changes {
  std::vector<std::string> added;
  std::vector<std::string> changed;  ///< other bytes, or another executable bit
  std::vector<std::string>
      modes;  ///< right but for other permission bits (a checkout under an unusual umask)
  std::vector<std::string> removed;  ///< herdc's own that are no longer wanted
  std::vector<std::string> unchanged;
  std::vector<std::string>
      foreign;  ///< not herdc's: kept; a directory ends in `/` and stands for all below it
  /// The files of `changed` and `removed` whose line endings were converted after herdc wrote them.
  std::set<std::string> converted = {};

  bool nothing() const { return added.empty() && changed.empty() && modes.empty() && removed.empty(); }
};

/// A tree as it is, against what it shall be.
struct Comparison {
  Changes changes;
  /// The one that stands in the tree; without files when there is none.
  std::shared_ptr<const Manifest> manifest = std::make_shared<Manifest>();
  /// Of all directories above any file of both manifests.
  Snapshot snapshot;
  /// The digest that each file of `changes.removed` has on disk.
  std::map<std::string, std::string> removed_digests;
};

/// What stops the build is reported: a file of herdc's that was edited, another one where a generated file
/// must go, a manifest that cannot be understood. Then the changes are incomplete and nothing may be written.
/// What was `seen` in the tree need not be read again. With a `free_core`, two threads read.
Result<Comparison> compare(const Directory& tree, const Content& content, const Seen& seen,
                           DiagnosticSink& sink, bool free_core = true);

}  // namespace herdc::output
