#pragma once

#include <optional>

#include "compiler/frontend/resolve/symbol_table.h"

namespace herdc::sema {

/// Reads the name and compilation settings of a `test` block. The settings must be literals, because they are
/// needed before evaluation. Reports an error and returns std::nullopt if the block has no valid name.
std::optional<TestBlock> read_test(const ast::Block& block, DiagnosticSink& sink);

}  // namespace herdc::sema
