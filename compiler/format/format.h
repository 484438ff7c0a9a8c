#pragma once

#include <optional>
#include <string>

#include "compiler/diagnostics/sink.h"
#include "compiler/syntax/shapes.h"

namespace herdc::format {

struct Formatted {
  std::string text;
  /// False when `text` would not mean the same or lacks a comment: a defect of herdc.
  bool valid = true;
};

/// The canonical form of a file (docs/reference/formatting.md). Nothing when the file has mistakes; they are
/// in `sink`.
std::optional<Formatted> format(const SourceMap& sources, FileId file, DiagnosticSink& sink,
                                syntax::ParseCache& shapes);

}  // namespace herdc::format
