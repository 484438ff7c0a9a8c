#pragma once

#include "compiler/frontend/syntax/brackets.h"

/// Errors and fixes for unbalanced brackets and unterminated strings.
namespace herdc::syntax {

/// Reports `error` with a hint and, where possible, a fix.
void report_bracket_error(Reporter& reporter, const BracketError& error);

/// Reports the bracket errors of one declaration. Omits mismatches if a bad token may have swallowed
/// brackets, or if the declaration exceeds the nesting limit.
void report_bracket_errors(Reporter& reporter, const MatchedDeclaration& declaration);

/// Returns a fix that closes the string that starts at byte `begin`, on the same line.
diagnostics::Fix close_string_fix(const Reporter& reporter, std::uint32_t begin);

/// Returns a fix that turns the unterminated `"""` at byte `begin` into a single-line string. The fix has no
/// edits if nothing follows the quotes on their line.
diagnostics::Fix close_multiline_string_fix(const Reporter& reporter, std::uint32_t begin);

/// Returns a fix that closes the `\(` at byte `begin` before the last quote on its line. The fix has no edits
/// if there is no such quote.
diagnostics::Fix close_interpolation_fix(const Reporter& reporter, std::uint32_t begin);

}  // namespace herdc::syntax
