#pragma once

#include <string>

#include "compiler/output/compare.h"
#include "compiler/output/paths.h"

namespace herdc::output {

/// A generated directory to write, and the comparison with its current state.
struct WriteJob {
  const Directory& output;  ///< locked
  const std::string& name;  ///< of the generated directory in `output`
  const Directory* tree;    ///< null if it does not exist yet
  const Comparison& comparison;
  const Content& content;
};

/// Updates a directory in place.
///
/// Stages all new files inside the directory, commits a journal, then renames each file and each new
/// directory into place, the manifest last. A crash before the commit changes nothing; after it, the next
/// build completes the update. Readers may see a mix of old and new files in between.
Status write_by_journal(const WriteJob& work);

/// Completes or rolls back the updates that killed builds left in `tree`. If a file was edited since, reports
/// an error and changes nothing.
Status recover_journals(const Directory& tree, DiagnosticSink& sink);

/// Returns true if `recover_journals` would change files of `tree`.
Result<bool> has_unfinished_journal(const Directory& tree);

}  // namespace herdc::output
