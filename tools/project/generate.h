#pragma once

#include "compiler/output/write.h"
#include "compiler/support/platform/environment.h"
#include "tools/project/project.h"

/// Writing the results of a compilation, for `herdc build` and `herdc deploy`.
namespace herdc::tools {

/// Collects what the manifest of `cluster` records in addition to the files.
output::ManifestFacts facts_of(const Project& project, const pipeline::Cluster& cluster);

/// Reports an error if a lost or edited herd.lock would renumber the hosts in the manifest below `directory`.
void compare_ordinals(const pipeline::Compilation& c, const pipeline::Cluster& cluster,
                      const std::string& directory, DiagnosticSink& sink);

/// Reports an error if git would commit files of `tree` with the wrong executable bit, which it does with
/// `core.fileMode=false`. `directory` is the output directory, and must be up to date.
void check_modes_in_git(const artifact::Tree& tree, const std::string& directory, DiagnosticSink& sink,
                        platform::Environment& environment);

/// Reports that error for the paths `wrong` in the generated directory `root`, if there are any.
void report_wrong_modes(const std::vector<std::string>& wrong, const std::string& root, DiagnosticSink& sink);

/// Warns about the outdated builds in herd.lock, for a `run` without errors. Reads the build contexts only if
/// a recorded build depends on them, and fails if one cannot be read.
Status check_builds(const Project& project, CompiledProject& run);

/// Describes why herd.lock is out of date, as the predicate of a sentence.
std::string describe_stale_lock(const pipeline::Compilation& c);

/// Reports the conflicts that `write_generated` would report, and writes nothing.
Status check_generated(const Project& project, CompiledProject& run, const std::string& directory);

/// The outcomes by the name of their generated directory.
using TreeOutcomes = std::vector<std::pair<std::string, output::Outcome>>;

/// Writes herd.lock, and the generated files of each cluster below `directory`. Reports conflicts to the sink
/// of `run`, and writes nothing once that has an error. Fails for an I/O error.
Result<TreeOutcomes> write_generated(const Project& project, CompiledProject& run,
                                     const std::string& directory);

}  // namespace herdc::tools
