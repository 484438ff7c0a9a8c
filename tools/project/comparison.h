#pragma once

#include "compiler/support/platform/environment.h"
#include "tools/plan/preview.h"
#include "tools/project/project.h"

/// Compiles two revisions of a project for `herdc plan`, and compares them.
namespace herdc::tools {

/// Notes that tell the user about surprises in what was compared.
using Notes = std::vector<std::string>;

/// Opens `project` as it is in a git revision, where its entry file may have another path. `notes` must
/// outlive the result. Fails like `platform::open_revision`.
Result<Project> open_committed(const Project& project, const std::string& revision, Notes& notes,
                               platform::Environment& environment);

/// Compilations by the name of their environment.
using Precompiled = std::map<std::string, std::unique_ptr<CompiledProject>>;

/// Compiles the environments of `baseline` that `settings` select. Unlike `compile_baseline`, this needs
/// nothing of the other revision, so both can be compiled at the same time.
Precompiled precompile_baseline(const Project& baseline, CompileSettings settings);

/// Compiles the baseline of `now`, which the notes call `from`. Falls back to an empty one if it lacks the
/// entry file or has only unrelated environments. `run` is null, or the result of `precompile_baseline` for
/// the environment of `settings`.
std::unique_ptr<CompiledProject> compile_baseline(const Project& baseline, const std::string& from,
                                                  CompileSettings settings, const CompiledProject& now,
                                                  Notes& notes,
                                                  std::unique_ptr<CompiledProject> run = nullptr);

/// Compares the generated files of `baseline` with `run`, its compilation. Both sides of a plan are compiled
/// by this herdc, so only this shows what an upgrade changes. Returns true after adding a note with the
/// services and images that differ. `output_directory` is relative to the project.
bool note_outdated_output(const Project& baseline, const std::string& from, const CompileSettings& settings,
                          const CompiledProject& run, const std::string& output_directory, Notes& notes);

/// Computes the digests of the contexts in the checkout. In the baseline, a recorded digest takes precedence,
/// because it describes what is deployed.
Status hash_contexts(const Project& project, CompiledProject& run, bool is_baseline);

/// Returns the resource changes for each cluster of two compilations without errors, and reports the
/// diagnostics of the plan to their sinks. See `PlanScope` for `changeable_volumes`.
std::vector<diff::ClusterPreview> compare(CompiledProject& before, CompiledProject& after,
                                          const std::vector<std::string>& changeable_volumes);

}  // namespace herdc::tools
