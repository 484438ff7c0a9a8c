#pragma once

#include "compiler/driver/environments.h"
#include "compiler/driver/selection.h"

namespace herdc::driver {

/// `herdc check --fix`: applies what is safe, in turns, until nothing is left, writes each changed file once,
/// and says what it did. From then on `project` has the new texts. Only sources of the project itself are
/// changed: no package, no data file, nothing generated.
Status apply_fixes(Project& project, const Selection& selection, const Options& options,
                   Environment& environment);

/// Replaces the old spellings (HERD3041) that `run` reported with the current ones, in memory only.
///
/// Returns whether `project` changed. The next compilation may report further old spellings.
bool upgrade_old_spellings(Project& project, const Run& run);

/// Whether `apply_fixes` would mend it.
bool is_fixable(const Found& found);

/// The fixes that were not applied, as a patch each; "" when there are none.
std::string proposals(const Found& found);

}  // namespace herdc::driver
