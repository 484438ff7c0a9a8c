#pragma once

#include "compiler/frontend/syntax/antlr/tree.h"
#include "compiler/frontend/syntax/reporter.h"

namespace herdc::syntax {

/// Reports `error` with the most specific message that matches the surrounding tokens. Reports nothing if the
/// scanner or bracket matching has already reported the cause.
void report_parse_error(const antlr_adapter::ParseError& error, std::span<const Token> tokens,
                        Reporter& reporter);

}  // namespace herdc::syntax
