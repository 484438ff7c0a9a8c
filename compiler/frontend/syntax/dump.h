#pragma once

#include <string>

#include "compiler/frontend/syntax/ast.h"

namespace herdc::syntax {

/// Formats `file` for `--print=ast`, one node per line. Spans are omitted, so the result does not depend on
/// the source layout.
std::string dump(const ast::File& file);

}  // namespace herdc::syntax
