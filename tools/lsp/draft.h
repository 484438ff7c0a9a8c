#pragma once

#include <optional>
#include <span>

#include "tools/lsp/edits.h"
#include "tools/project/check.h"

/// The check after a keystroke, which compiles one environment. The diagnostics of the others come from the
/// last complete check, which `edits` have followed.
namespace herdc::lsp {

/// Returns the index of the environment to check: the one whose block was edited, or else the first that had
/// an error, or else the first. Returns std::nullopt if the blocks of several were edited.
std::optional<std::size_t> choose_environment(const tools::ProjectCheck& complete,
                                              std::span<const Edit> edits);

/// Checks that environment of `project`. The diagnostics that only `complete` has keep their runs and spans.
///
/// Returns std::nullopt if only a complete check can tell what to show: the project has other environments
/// now, or a diagnostic may be fixed, which this environment cannot prove for the others.
std::optional<tools::ProjectCheck> check_draft(const tools::Project& project, tools::CompileSettings settings,
                                               std::size_t environment, const tools::ProjectCheck& complete,
                                               std::span<const Edit> edits);

}  // namespace herdc::lsp
