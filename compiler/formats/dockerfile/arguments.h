#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "compiler/formats/dockerfile/parse.h"
#include "compiler/support/base/utf8.h"

/// Decoding of the arguments of Dockerfile instructions.
namespace herdc::dockerfile {

/// Tracks quotes and escape characters while an instruction is read from left to right.
class Quoting {
 public:
  explicit Quoting(char escape) : escape_(escape) {}

  /// Consumes the next byte and returns whether it is quoted or escaped.
  bool is_literal(char c);
  bool is_closed() const { return quote_ == 0; }

 private:
  char escape_;
  char quote_ = 0;
  bool escaped_ = false;
};

struct QuotedWords {
  std::vector<std::string_view> words;  ///< Views into the input, including quotes.
  bool closed;                          ///< False if the last quote is not closed.
};
/// Splits `text` at ASCII whitespace that is neither quoted nor escaped.
QuotedWords split_quoted(std::string_view text, char escape);

/// Decodes arguments of the form `["a", "b"]`. Returns std::nullopt for anything but an array of strings.
std::optional<std::vector<std::string>> json_arguments(const Instruction& instruction);

/// Returns the sources of ADD or COPY other than here-documents. The JSON form is decoded, but quotes and
/// variables remain.
std::vector<Word> written_sources(const Instruction& instruction);

/// Returns whether the source path `source` escapes the build context through `..`.
bool leaves_context(std::string_view source);

/// Returns the command of RUN, split at whitespace. In the exec form, all words share one range.
std::vector<Word> run_words(const Instruction& run);

/// A `NAME=value` pair of ENV, LABEL or ARG, without quotes. A missing value is empty.
struct Assignment {
  std::string name;
  std::string value;
  Range range;
  std::optional<std::string> written;  ///< The value with its quotes; std::nullopt if it is missing.
};
/// Returns the pairs that ENV, LABEL or ARG assigns. Also accepts the legacy form `ENV NAME value`.
std::vector<Assignment> assignments(const Instruction& instruction);

/// Normalizes a source path: "./x" and "/x" become "x", and `..` stops at the root of the context.
std::string path_in_context(std::string_view source);

/// Removes all quotes and backslashes from `word`.
std::string without_quotes(std::string_view word);

/// Returns whether the wildcard pattern `source` matches `path`.
///
/// `*`, `?` and `[…]` never match `/`. A character class is approximated as matching any one character.
bool matches_pattern(std::string_view source, std::string_view path);

/// Returns the size in bytes of the whitespace character at `at`, or 0 if there is none.
/// Source: Go's `unicode.IsSpace`, which Docker uses to trim lines of Dockerfiles and ignore files.
inline std::size_t space_size(std::string_view text, std::size_t at) {
  if (at >= text.size()) return 0;
  if (static_cast<unsigned char>(text[at]) < 0x80) {
    return text[at] == ' ' || (text[at] >= 9 && text[at] <= 13);
  }
  const auto [c, size] = utf8::decode(text, at);
  const bool space = c == 0x85 || c == 0xA0 || c == 0x1680 || (c >= 0x2000 && c <= 0x200A) || c == 0x2028 ||
                     c == 0x2029 || c == 0x202F || c == 0x205F || c == 0x3000;
  return space ? size : 0;
}

}  // namespace herdc::dockerfile
