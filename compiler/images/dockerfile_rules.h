#pragma once

#include "compiler/formats/dockerfile/stages.h"
#include "compiler/images/user_dockerfile.h"

namespace herdc::image {

/// Returns whether `source` names the context file `path` or one of its directories. A variable that is not
/// known matches any name.
bool includes_file(std::string source, const std::string& path);

/// Checks what the instructions of a user-written Dockerfile download, run and copy, in all of its stages.
///
/// `build` must come from the source file `file`. Image references are not checked here.
void check_instructions(const dockerfile::Build& build, const SourceMap& sources, FileId file,
                        const DockerfileContext& surroundings, DiagnosticSink& sink);

}  // namespace herdc::image
