#pragma once

#include <string>
#include <vector>

#include "tools/blame/blame_index.h"

namespace herdc::tools {

/// A source line that influences a generated line.
struct SourceLine {
  std::string file;
  std::uint32_t line = 0;
  std::string what;  ///< the enclosing construct, such as "let `size`"
  std::string text;  ///< the trimmed line
};

/// Follows the provenance of `from` depth-first down to the literals. Returns each source line once.
std::vector<SourceLine> source_lines(const pipeline::Compilation& compilation, const ProvenanceGraph& origins,
                                     const std::vector<Span>& from);

/// Formats source lines as a table, truncated to about one screen.
std::string format_source_lines(const std::vector<SourceLine>& source_lines);

}  // namespace herdc::tools
