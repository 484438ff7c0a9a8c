#pragma once

#include <string>
#include <vector>

#include "compiler/frontend/load/program.h"

namespace herdc::testing {

/// A source span and the replacements to try there.
struct Edit {
  Span span;
  std::vector<std::string> others;
  std::vector<Span> also = {};  ///< other spans that must be replaced too
  bool removes = false;         ///< the new output may have no origin left to blame
};

/// Lists edits for all `.herd` files: changing literals, removing items, renaming declarations and
/// redirecting references.
std::vector<Edit> edits_of(const sema::Program& program, const SourceMap& sources);
/// Lists edits for the scalars of a YAML file whose maps are on one line each.
std::vector<Edit> edits_of_yaml(FileId file, const SourceMap& sources);

}  // namespace herdc::testing
