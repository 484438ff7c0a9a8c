#pragma once

#include <optional>

#include "compiler/frontend/syntax/reporter.h"

namespace herdc::syntax {

/// Splits the reporter's file into tokens. Returns std::nullopt, after an error, if there are more than
/// `max_tokens`.
///
/// Consecutive line breaks produce one newline token. A string with interpolations produces several string
/// tokens with the tokens of the expressions in between. Invalid input is reported and replaced with the
/// intended token if that is clear, otherwise with a `bad` token, for which the parser reports nothing.
std::optional<TokenList> scan(Reporter& reporter);

/// Scans from the `(` at offset `begin` up to and including its `)`, without appending an `end` token.
/// Returns std::nullopt if the parenthesis is not closed.
std::optional<TokenList> scan_group(Reporter& reporter, std::size_t begin);

}  // namespace herdc::syntax
