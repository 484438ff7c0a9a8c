#pragma once

#include <optional>
#include <string>

#include "compiler/frontend/syntax/parse.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::format {

struct Formatted {
  std::string text;
  /// False if `text` has a different meaning or lost a comment, which is a bug in the formatter.
  bool valid = true;
};

/// Formats a file in the canonical style of docs/reference/formatting.md.
///
/// Returns std::nullopt if the file has syntax errors, which are reported to `sink`.
std::optional<Formatted> format(const SourceMap& sources, FileId file, DiagnosticSink& sink,
                                syntax::ParseCache& cache);

}  // namespace herdc::format
