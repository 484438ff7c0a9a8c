#pragma once

#include <map>
#include <string>
#include <string_view>

#include "compiler/support/diagnostics/sink.h"

/// Renders diagnostics as comments below the lines that they refer to:
///
///     memory = 2GB
///     #         ^^ error[HERD1025]: `GB` is not a unit
///     #   label: …            the label of the carets
///     #   note: 4:3: …        line and column in this file, or `other.herd:4:3`; `std:…` without a line
///     #   help: …
///
/// A span in column 2 is marked `#^^`, and one in column 1 `#<^^`. Diagnostics in other files or without a
/// span go at the end of the entry file: `# herd.lock:1:1: error[…]` or `# no place: error[…]`.
namespace herdc::testing {

/// Removes all annotations from `text`.
std::string without_annotations(std::string_view text);

/// Annotates `texts` with the diagnostics in `list`. Only .herd files and Dockerfiles receive annotations.
std::map<std::string, std::string> annotated(const std::map<std::string, std::string>& texts,
                                             const std::string& entry,
                                             const std::vector<diagnostics::Diagnostic>& list,
                                             const SourceMap& sources);

}  // namespace herdc::testing
