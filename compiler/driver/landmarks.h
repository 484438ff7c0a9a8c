#pragma once

#include <string>

#include "compiler/load/program.h"

namespace herdc::driver {

/// What stands at a place of the sources, in the words of the language: "let `size`", "field of component
/// `web`", "service `shop`"; of a data file, herd.lock and what is copied, whose file it is.
std::string landmark(const sema::Program& program, const SourceMap& sources, Span place);

}  // namespace herdc::driver
