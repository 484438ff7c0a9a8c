#pragma once

#include <optional>

#include "compiler/frontend/syntax/reporter.h"

namespace herdc::syntax {

/// Splits a number token such as "2GiB" into digits and unit. Reports an invalid number, and returns
/// std::nullopt unless the intended value is unambiguous.
std::optional<ast::Number> read_number(const Token& token, Reporter& reporter);

/// The byte range of one literal segment of a string, between its quotes and interpolations.
struct StringSegment {
  std::uint32_t begin = 0;
  std::uint32_t end = 0;
};
/// The quoting style of a string.
struct Quoting {
  bool block = false;  ///< triple quotes
  bool foreign =
      false;  ///< single or typographic quotes, which are already reported; escapes are not decoded
};
/// Returns the quoting style of the string that starts with the token `first`.
Quoting quoting_of(const Token& first, std::string_view source);
/// Returns the range between the delimiters of one string token.
StringSegment segment_of(const Token& token, Quoting quoting, std::string_view source);

/// Decodes each segment of a string: resolves escapes, normalizes line endings to LF and, in a triple-quoted
/// string, strips the indentation. Reports invalid escapes and insufficient indentation.
std::vector<std::string> read_string(const std::vector<StringSegment>& segments, Quoting quoting,
                                     Reporter& reporter);

}  // namespace herdc::syntax
