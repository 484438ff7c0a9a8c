#pragma once

#include "compiler/frontend/syntax/reporter.h"

namespace herdc::syntax {

/// Returns whether `text` consists of printable ASCII and line feeds, so that the checks below can be
/// skipped.
bool is_plain_ascii(std::string_view text);

/// Reports the first byte that is not valid UTF-8. Returns false if there is one.
bool check_encoding(Reporter& reporter);

/// Reports control characters, invisible characters and misplaced byte order marks, including those in
/// strings and comments, where a reviewer would not see them.
void check_characters(Reporter& reporter);

/// Returns whether `check_characters` reports `code_point`. The scanner skips such characters.
bool is_reported_character(char32_t code_point);
/// Returns whether `code_point` is a Unicode space other than U+0020, such as a no-break space.
bool is_unusual_space(char32_t code_point);

inline constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";

}  // namespace herdc::syntax
