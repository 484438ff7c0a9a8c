#pragma once

#include "compiler/frontend/load/program.h"

namespace herdc::sema {

/// The manifest that makes a directory a package: a JSON object with `name` and `version`.
inline constexpr std::string_view package_file = "herd.package";

/// Computes a digest of the paths, modes and contents of the files under `root` that a clone has.
Result<std::string> package_digest(const std::string& root, const FileSystem& files);

/// Reads the manifest of the package at `root` and computes its digest, without parsing its sources. Reports
/// an error and returns std::nullopt on failure. `use` is the span of the importing `use`.
std::optional<Package> open_package(const std::string& root, Span use, const FileSystem& files,
                                    SourceMap& sources, DiagnosticSink& sink);

/// Returns the root of the innermost package that contains `path` and is below `around`, or "" if there is
/// none.
std::string enclosing_package(const std::string& path, const std::string& around, const FileSystem& files);

}  // namespace herdc::sema
