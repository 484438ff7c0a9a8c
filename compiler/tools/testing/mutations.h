#pragma once

#include <string>
#include <vector>

#include "compiler/frontend/load/program.h"

namespace herdc::tools {

/// A source change that a test or check should detect.
struct Mutation {
  struct Edit {
    Span span;
    std::string text;
  };
  std::string what;         ///< such as "host removed"
  Span span;                ///< the span to report
  std::vector<Edit> edits;  ///< all in one file, sorted by position
};

/// Lists all mutations of the project's own files: removing a host or a mount, swapping ports and lowering a
/// number. Skips tests, policies and `require` conditions.
std::vector<Mutation> mutations(const sema::Program& program, const SourceMap& sources);

/// Applies `mutation` to the contents of its file.
std::string apply(const Mutation& mutation, std::string text);

}  // namespace herdc::tools
