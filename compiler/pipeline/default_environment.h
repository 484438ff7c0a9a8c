#pragma once

#include <string>

#include "compiler/pipeline/compile.h"

namespace herdc::pipeline {

/// Reports an error if `compilation` is of the environment `default`, and `files` has a secrets file or a
/// generated directory that herdc 1.0.0 at 5edef2a67 wrote for it. That version put "default" into the names
/// of those, of the volumes and of the backups. `output_directory` is a path in `files`.
void check_default_environment(const Compilation& compilation, const FileSystem& files,
                               const std::string& output_directory, DiagnosticSink& sink);

}  // namespace herdc::pipeline
