#pragma once

#include <string>
#include <vector>

#include "tools/lsp/protocol.h"
#include "tools/lsp/workspace.h"
#include "tools/project/comparison.h"

/// The consequences of the source: the generated lines, and what a deployment would do.
namespace herdc::lsp {

/// Lines of one generated file.
struct GeneratedLines {
  std::string path;  ///< below the output directory: "shop/core/web.sh"
  const artifact::Artifact& file;
  std::vector<std::uint32_t> lines;  ///< zero-based
};
/// Returns the generated lines that depend on the zero-based `line` of the source file `path`, as
/// `herdc blame --impact` does. Of consecutive lines, only the first is listed.
std::vector<GeneratedLines> generated_lines(const tools::CompiledProject& traced, const std::string& path,
                                            std::uint32_t line);

/// The effect of a change, for the line that starts a top-level block.
struct Lens {
  Location location;
  std::string title;  ///< "replaces 3 containers"
};
/// Compares two compilations without errors. Returns a lens for each block that has changed, and for each
/// that is affected by a change elsewhere, such as in a data file.
std::vector<Lens> lenses(tools::CompiledProject& before, tools::CompiledProject& after);

/// Returns the `lenses` of each environment of `analysis` against the last commit, or none while the project
/// has errors.
std::vector<Lens> lenses_since_commit(Workspace& workspace, const Analysis& analysis);

/// Summarizes what a deployment would do to the hosts, with the diagnostics of `herdc plan`. Returns "" if it
/// would do nothing.
std::string summarize_plan(tools::CompiledProject& before, tools::CompiledProject& after);

}  // namespace herdc::lsp
