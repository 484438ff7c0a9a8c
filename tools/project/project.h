#pragma once

#include <memory>

#include "compiler/pipeline/compile.h"
#include "tools/fix/fix_resolver.h"
#include "tools/report/selection.h"

namespace herdc::tools {

/// The entry file of a project, unless the user names another.
inline constexpr const char* default_entry = "cluster.herd";

/// An opened project: a root directory and an entry file in it.
struct Project {
  std::string root;  ///< "." if the entry file was given without a directory
  std::string entry;
  std::unique_ptr<FileSystem> files;
};

/// Converts a path in the project to one relative to the working directory.
std::string path_in(const Project& project, std::string_view name);

/// Replaces the project's herd.lock. The new file survives a power failure once this has succeeded.
Status write_lock_file(const Project& project, const sema::Lock& lock);

/// The choices that a compilation of a project depends on.
struct CompileSettings {
  sema::BuildConfig choices = {};
  Limits limits = {};
  Selection selection = {};
  std::string today = {};  ///< the date against which suppressions expire, or ""
  pipeline::Phase last = pipeline::Phase::artifacts;
  pipeline::PhaseObserver observe = {};
  bool tolerates_harm = false;       ///< see `DiagnosticSink::tolerate_harm`
  bool loads_whole_library = false;  ///< see `pipeline::Inputs`
  bool records_provenance = false;   ///< slower; explanations need it, and no check does
};

/// A compilation together with its diagnostics.
struct CompiledProject {
  ProvenanceGraph origins;  ///< empty without `CompileSettings::records_provenance`
  pipeline::Compilation compilation;
  DiagnosticSink sink;
  std::string root = "";  ///< prefix for project paths in messages, such as "east/"
  FixResolver resolve_fix{compilation.sources};
};
std::unique_ptr<CompiledProject> compile_project(const Project& project, CompileSettings settings);
/// Works like `compile_project`, and records provenance.
std::unique_ptr<CompiledProject> trace(const Project& project, CompileSettings settings);

}  // namespace herdc::tools
