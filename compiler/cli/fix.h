#pragma once

#include "compiler/cli/check_project.h"

namespace herdc::cli {

/// Runs `herdc check --fix`: applies safe fixes in passes until none is left, then writes each changed file
/// once. Changes only the project's own sources, not packages, data files or generated files. Afterwards
/// `project` reads the fixed contents.
Status apply_fixes(Project& project, const tools::Selection& selection, const Options& options,
                   Environment& environment);

/// Replaces the old spellings (HERD3041) that `run` reported with the current ones, in memory only.
///
/// Returns whether `project` changed. The next compilation may report further old spellings.
bool upgrade_old_spellings(Project& project, const CompiledProject& run);

/// Returns true if `apply_fixes` would fix the diagnostic.
bool is_fixable(const CheckedDiagnostic& found);

/// Renders the unapplied fixes of a diagnostic as patches.
std::string suggested_patches(const CheckedDiagnostic& found);

}  // namespace herdc::cli
