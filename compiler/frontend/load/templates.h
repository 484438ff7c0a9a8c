#pragma once

#include <string>

#include "compiler/frontend/syntax/ast.h"
#include "compiler/support/base/file_system.h"
#include "compiler/support/base/limits.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::sema {

/// Reads and parses the files that the calls of `template` in `file` name, and stores them in those calls.
///
/// `files` is the file system that contains `file`. `root` is the directory of its package, which templates
/// must not leave, or "". Reports unreadable files and syntax errors to `sink`.
void load_templates(ast::File& file, const FileSystem& files, const std::string& root, SourceMap& sources,
                    DiagnosticSink& sink, const Limits& limits = {});

}  // namespace herdc::sema
