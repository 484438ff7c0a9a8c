#pragma once

#include "compiler/cli/project.h"

namespace herdc::cli {

/// Runs `herdc check --fix`: applies safe fixes in passes until none is left, then writes each changed file
/// once. Changes only the project's own sources, not packages, data files or generated files. Afterwards
/// `project` reads the fixed contents.
Status apply_fixes(Project& project, const tools::Selection& selection, const Options& options,
                   Environment& environment);

/// Returns true if `apply_fixes` would fix the diagnostic.
bool is_fixable(const CheckedDiagnostic& found);

/// Renders the unapplied fixes of a diagnostic as patches.
std::string suggested_patches(const CheckedDiagnostic& found);

}  // namespace herdc::cli
