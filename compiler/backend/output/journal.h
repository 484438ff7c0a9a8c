#pragma once

#include "compiler/backend/output/exchange.h"

namespace herdc::output {

/// Updates a directory in place when an atomic exchange is not possible.
///
/// Stages all new files inside the directory, commits a journal, then renames each file into place, the
/// manifest last. A crash before the commit changes nothing; after it, the next build completes the update.
/// Readers may see a mix of old and new files in between.
Status write_by_journal(const WriteJob& work);

/// Completes or rolls back the updates that killed builds left in `tree`. If a file was edited since, reports
/// an error and changes nothing.
Status recover_journals(const Directory& tree, DiagnosticSink& sink);

/// Returns true if `recover_journals` would change files of `tree`.
Result<bool> has_unfinished_journal(const Directory& tree);

}  // namespace herdc::output
