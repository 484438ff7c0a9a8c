#pragma once

#include <memory>

#include "compiler/support/diagnostics/render_text.h"
#include "tools/audit/image_sources.h"
#include "tools/cli/options.h"
#include "tools/lock/registry_logins.h"
#include "tools/project/check.h"
#include "tools/project/generate.h"
#include "tools/report/report.h"

namespace herdc::cli {

using pin::RegistryLogins;
using tools::CheckedDiagnostic;
using tools::CompiledProject;
using tools::Project;
using tools::ProjectCheck;

/// Opens the project of `file`, which is an entry file or a directory with a cluster.herd. Prints an error
/// and returns std::nullopt on failure.
std::optional<Project> open_project(const std::string& file, Environment& environment);

/// Returns the settings that `options` specify.
tools::CompileSettings settings_of(const Options& options, Environment& environment);
pin::Settings pin_settings(const Options& options);
remote::SecretSettings secret_settings(const Project& project, const Options& options);
tools::ReadSettings read_settings(const Options& options);
/// Compiles `project` as `options` specify.
std::unique_ptr<CompiledProject> compile_project(const Project& project, const Options& options,
                                                 Environment& environment);

/// Calls `tools::check_project` as `options` specify.
ProjectCheck check_project(const Project& project, const Options& options, Environment& environment);

/// Returns the compiler inputs for `project`, reading from `files`.
pipeline::Inputs inputs_for(const Project& project, const FileSystem& files, const Options& options);
/// Returns the directory that holds the generated trees: `--output`, or `generated` in the project.
std::string output_directory(const Project& project, const Options& options);

/// Writes `lock` to herd.lock unless it equals `previous`. Returns the exit status.
int save_lock(const Project& project, const sema::Lock& lock, const sema::Lock& previous,
              const Options& options, Environment& environment);

/// Returns the diagnostics of `run` as text for the terminal.
std::string render_diagnostics(const CompiledProject& run, const Options& options,
                               const Environment& environment);
/// Prints the diagnostics of `run` and returns `exit_code_of(run)`.
int show_diagnostics(const CompiledProject& run, const Options& options, Environment& environment);
/// Prints the diagnostics of all environments, each once, and empties their sinks. Returns the exit status.
/// Stores the text in `printed` unless that is null.
int take_findings(ProjectCheck& check, const Options& options, Environment& environment,
                  std::string* printed = nullptr);
/// Returns 2 for an unreadable entry file or an internal error, 1 for other errors, and 0 otherwise.
int exit_code_of(const CompiledProject& run);
/// Resolves the locations of `diagnostic` for a report. One without a location is attributed to `path`.
tools::Finding finding_of(const CompiledProject& run, const diagnostics::Diagnostic& diagnostic, bool fails,
                          const std::string& path);
/// Returns the style for diagnostics on the terminal. `root` is the prefix for project paths.
diagnostics::TextStyle text_style(const Options& options, const Environment& environment,
                                  std::string root = "");

/// Runs `--print=layers`, which lists the assignments to a field. Returns the exit status.
int print_layers(const Project& project, const Options& options, Environment& environment);

/// Runs the first part of `build --images`: builds the outdated images, pushes or saves them, audits them,
/// and records them in herd.lock. Returns the exit status.
int publish_images(const Project& project, const Options& options, Environment& environment);

/// Decides whether to use color, based on `--color`, the terminal and NO_COLOR.
bool use_color(const Options& options, const Environment& environment);

/// Prints "herdc: MESSAGE" to standard error and returns `exit_fatal`.
int report_fatal(const std::string& message, Environment& environment);

/// Returns an observer that prints the duration of each phase, starting now. Empty without `--timings`.
pipeline::PhaseObserver stopwatch(const Options& options, Environment& environment);

}  // namespace herdc::cli
