#pragma once

#include <memory>

#include "compiler/diagnostics/render_text.h"
#include "compiler/driver/fix_places.h"
#include "compiler/driver/options.h"
#include "compiler/output/manifest.h"

namespace herdc::driver {

/// The directory of FILE, and FILE in it.
struct Project {
  std::string root;  ///< "." when FILE names no directory
  std::string entry;
  std::unique_ptr<FileSystem> files;
};

/// Says why and gives nothing when the directory cannot be opened.
std::optional<Project> open_project(const std::string& file, Environment& environment);

std::string path_in(const Project& project, std::string_view name);

/// One compilation as a command does it: timed when asked, its diagnostics shown.
struct Run {
  Compilation compilation;
  DiagnosticSink sink;
  std::string root = "";  ///< of the project, before its paths in messages: "", or "east/"
  FixPlaces edits_of{compilation.sources};
};
/// With `origins` places remember what they come from.
std::unique_ptr<Run> compile_project(const Project& project, const Options& options, Environment& environment,
                                     Origins* origins = nullptr);

/// Collects what the manifest of `output` records in addition to the files.
output::ManifestFacts facts_of(const Project& project, const Output& output);

/// Prints what the sink holds; the exit code that follows from it (an unreadable FILE and a defect of
/// herdc are 2, other errors are 1).
int show_diagnostics(const Run& run, const Options& options, Environment& environment);
int exit_code_of(const Run& run);
/// Messages as wide as a terminal is; `root` stands before the paths of the project.
diagnostics::TextStyle text_style(const Options& options, const Environment& environment,
                                  std::string root = "");

/// `--print=layers`: who writes a field, when the model is whole.
int print_layers(const Project& project, const Options& options, Environment& environment);

/// What `--color`, the terminal and NO_COLOR say together.
bool use_color(const Options& options, const Environment& environment);

/// "herdc: …" on `err`.
int could_not_run(const std::string& message, Environment& environment);

/// Says how long each phase took, as it ends; the first one begins now. Empty without `--timings`.
Watch stopwatch(const Options& options, Environment& environment);

}  // namespace herdc::driver
