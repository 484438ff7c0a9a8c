#pragma once

#include "compiler/support/platform/git_index.h"
#include "tools/project/check.h"
#include "tools/project/comparison.h"

/// `herdc check --staged`, which verifies that a commit is complete, and safe to apply.
namespace herdc::tools {

/// The projects in git's index.
struct StagedProjects {
  std::unique_ptr<platform::GitIndex> index;
  std::vector<Project> projects = {};                   ///< outer ones first; their files refer to `index`
  std::vector<std::string> generated_directories = {};  ///< all that have a manifest
};
/// Opens the staged entry file `path`, or the staged projects below the directory `path`. Fails if the index
/// cannot be read.
Result<StagedProjects> open_staged(const std::string& path, platform::Environment& environment);

/// Returns the entry file from which a staged directory was generated if the index lacks it, or else "".
std::string find_missing_entry(const std::string& generated_directory, platform::GitIndex& index);

struct CommitSettings {
  CompileSettings compile;
  std::string output_directory;
  std::string baseline;  ///< a git revision
};

/// Works like `check_project`, and then compares herd.lock and the generated files in `index` with each
/// compilation that has no error. It also runs the checks of `herdc plan`, or adds a note if this is a first
/// commit or the baseline does not compile. Fails if the baseline or a build context cannot be read.
Result<ProjectCheck> check_commit(const Project& project, platform::GitIndex& index,
                                  const CommitSettings& settings, Notes& notes,
                                  platform::Environment& environment);

}  // namespace herdc::tools
