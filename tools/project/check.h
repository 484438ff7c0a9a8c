#pragma once

#include "tools/project/project.h"

namespace herdc::tools {

struct CheckedDiagnostic {
  diagnostics::Diagnostic diagnostic;
  const CompiledProject* run;  ///< the first compilation that reported it
};

/// The diagnostics of a project, merged across its environments.
struct ProjectCheck {
  std::vector<std::unique_ptr<CompiledProject>> runs;
  std::vector<std::string> environments;  ///< of each run; "" if the project has none
  std::vector<CheckedDiagnostic> found;   ///< without duplicates
  std::size_t suppressed = 0;
  /// The earlier revisions that some of `found` point into; see `check_commit`.
  std::vector<std::unique_ptr<CompiledProject>> baselines;
  std::set<std::size_t> known = {};  ///< the indices of the warnings in `found` that the baseline has too
};
/// Compiles `project`. If it has environments and `settings` selects none, compiles each of them.
/// Also reports conflicts between environments, unless `settings.last` stops the compilation early.
ProjectCheck check_project(const Project& project, const CompileSettings& settings);
/// Works like `check_project`, given the result `first` of `compile_project` with the same arguments, but
/// leaves the diagnostics in the sinks; see `merge_findings`.
ProjectCheck compile_environments(const Project& project, const CompileSettings& settings,
                                  std::unique_ptr<CompiledProject> first);

/// Works like `compile_environments`, but looks for no conflicts between the environments.
ProjectCheck compile_selected(const Project& project, const CompileSettings& settings,
                              std::unique_ptr<CompiledProject> first);

/// Reports to `run` what is wrong only in view of the other environments, which `others` has compiled: shared
/// resources, retired hosts that none has, and the keys of the secrets. `others` may include `run`.
void check_conflicts(const Project& project, CompiledProject& run,
                     const std::vector<const CompiledProject*>& others);

/// Compiles the other environments for `check_conflicts`, given a `run` with `settings`. Their own errors are
/// not reported.
void check_other_environments(const Project& project, const CompileSettings& settings, CompiledProject& run);

/// Sets `found` and `suppressed` again, after more has been reported to the sinks of the runs.
void merge_findings(ProjectCheck& check);

/// Returns the diagnostics that `merge_findings` would find if `run` were the only one.
std::vector<CheckedDiagnostic> findings_of(const CompiledProject& run);

/// Returns whether the project has environments, and none was selected for `run`. It has then compiled the
/// default one, or has failed.
bool needs_environment(const CompiledProject& run);

/// Returns the names of the environments that `program` declares, in source order.
std::vector<std::string> environments_of(const sema::Program& program);

/// Returns the environments that a command covers, given a `run` with `settings`: the selected one, or else
/// all. The only result for a project without environments is "".
std::vector<std::string> selected_environments(const CompiledProject& run, const CompileSettings& settings);

/// Returns whether a command that has compiled `c` sees every user of herd.lock. It does not if `choices`
/// select one variant of the project, or if another entry file in the directory shares the lock.
bool sees_all_users(const Project& project, const pipeline::Compilation& c, const sema::BuildConfig& choices);

/// Infers the environment from the path of a generated file: "staging" for `generated/shop-staging/x`.
/// Returns "" unless `run` `needs_environment` and exactly one matches.
std::string environment_of_tree(const CompiledProject& run, const std::string& path);

}  // namespace herdc::tools
