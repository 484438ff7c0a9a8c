#pragma once

#include <string>
#include <vector>

#include "compiler/load/program.h"

namespace herdc::testing {

/// A place of the project, and other texts that could stand there.
struct Edit {
  Span span;
  std::vector<std::string> others;
  std::vector<Span> also = {};  ///< the same text in other places, which has to follow
  bool takes_away = false;      ///< what comes instead may have nothing left that it could blame
};

/// Numbers, texts (with their parts between interpolations), `true` and `false` of all `.herd` files; fields
/// and blocks that are left out; declarations with another name, and other ones named in their place.
std::vector<Edit> edits_of(const sema::Program& program, const SourceMap& sources);
/// The scalars of a YAML file whose maps stand on one line each.
std::vector<Edit> edits_of_yaml(FileId file, const SourceMap& sources);

}  // namespace herdc::testing
