#pragma once

#include "tools/project/check.h"

namespace herdc::tools {

/// Runs `herdc check --fix`: applies safe fixes in passes until none is left, then writes each changed file
/// once. Changes only the project's own sources, not packages, data files or generated files. Afterwards
/// `project` reads the fixed contents. Returns a line, with its newline, that describes each fix.
Result<std::vector<std::string>> apply_fixes(Project& project, const CompileSettings& settings);

/// Returns true if `apply_fixes` would fix the diagnostic.
bool is_fixable(const CheckedDiagnostic& found);

/// Renders the unapplied fixes of a diagnostic as patches.
std::string suggested_patches(const CheckedDiagnostic& found);

}  // namespace herdc::tools
