#pragma once

#include <string>
#include <vector>

#include "compiler/output/content.h"
#include "compiler/output/paths.h"
#include "compiler/output/snapshot.h"

namespace herdc::output {

/// The paths in a generated directory, and one digest over their paths, modes and contents.
struct Fingerprint {
  std::vector<std::string> paths;
  std::string digest;
};

/// Computes the fingerprint that a directory has after `content` was written.
Fingerprint fingerprint(const Content& content);

/// Returns true if the files in `<output_directory>/<tree_name>` match `fingerprint` and no interrupted build
/// needs recovery. Ignores unmanaged files. Returns false on any read error.
bool matches_disk(const Fingerprint& fingerprint, const std::string& output_directory,
                  const std::string& tree_name);

/// Returns true for the files that images/build.sh writes.
bool is_script_output(const std::string& path);

/// Returns whether an entry of `snapshot` that herdc did not generate must be reported. The exceptions are
/// the records and bundles of built images, and empty directories, which git does not track.
bool is_unexpected(const std::string& path, const Snapshot& snapshot);

/// Returns true if `tree` contains `herd.manifest.json`.
bool has_manifest(const Directory& tree);

}  // namespace herdc::output
