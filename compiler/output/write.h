#pragma once

#include <string>

#include "compiler/formats/artifact/tree.h"
#include "compiler/output/compare.h"
#include "compiler/output/manifest.h"
#include "compiler/output/stage.h"
#include "compiler/output/verify.h"
#include "compiler/support/diagnostics/sink.h"

/// Phase 8: writes the generated files to disk without ever losing data in a crash.
namespace herdc::output {

/// The outcome of writing a generated directory, or of a dry run.
struct Outcome {
  Changes changes;
  bool wrote = false;
  /// Set by `preview_tree` if an interrupted build must be completed before the changes can be computed.
  bool interrupted = false;
  Fingerprint fingerprint = {};  ///< set by `write_tree`
  /// Set by `preview_tree`: the entries of `changes.foreign` for which `is_unexpected` holds.
  std::vector<std::string> unexpected = {};

  /// Returns whether a dry run found the desired files. Ignores `changes.modes`, which git does not track and
  /// which depend on the umask.
  bool is_up_to_date() const {
    return !interrupted && changes.added.empty() && changes.changed.empty() && changes.removed.empty();
  }
};

/// Updates `<output_directory>/<tree.name>/` to contain `tree` and its manifest, preserving unmanaged files.
///
/// Touches nothing if the directory is up to date. Reports an error and writes nothing if a manual edit or an
/// unmanaged file would be lost. Returns a failure for I/O errors and lock timeouts.
Result<Outcome> write_tree(const artifact::Tree& tree, const ManifestFacts& facts,
                           const std::string& output_directory, DiagnosticSink& sink, LockWait wait = {});

/// Performs a dry run of `write_tree`.
Result<Outcome> preview_tree(const artifact::Tree& tree, const ManifestFacts& facts,
                             const std::string& output_directory, DiagnosticSink& sink, LockWait wait = {});

}  // namespace herdc::output
