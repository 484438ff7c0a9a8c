#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace herdc::utf8 {

/// A code point and the length of its encoding in bytes.
struct Decoded {
  char32_t code_point = 0;
  std::size_t size = 0;
};
/// Decodes the code point at byte offset `at`. Returns size 0 for an overlong or truncated sequence, a
/// surrogate, or a value above U+10FFFF.
Decoded decode(std::string_view text, std::size_t at);

/// Returns the offset of the first invalid sequence, or std::nullopt if `text` is valid.
std::optional<std::size_t> first_invalid(std::string_view text);

/// Appends the encoding of `code_point`, which must be a scalar value.
void append(std::string& text, char32_t code_point);
/// Returns true if `code_point` is at most U+10FFFF and not a surrogate.
bool is_scalar(char32_t code_point);

/// Returns false for control characters and the bidirectional controls of CVE-2021-42574.
bool is_safe_to_show(char32_t code_point);

/// Counts code points. Each invalid byte counts as one.
std::size_t length(std::string_view text);

/// The extent of one code point, or of one invalid byte.
struct Glyph {
  std::size_t size;   ///< in bytes
  std::size_t width;  ///< in terminal columns
};
/// Measures the code point at byte offset `at`. East Asian wide characters take two columns, and combining
/// marks none. Source: utf8proc, which follows Unicode Standard Annex 11.
Glyph glyph_at(std::string_view text, std::size_t at);
/// Returns the width of `text` in terminal columns.
std::size_t width(std::string_view text);
/// Returns the longest prefix of `text` that fits into `columns`.
std::string_view fit(std::string_view text, std::size_t columns);

/// Truncates `text` to `most` code points, the last of which is `…` if anything was removed.
std::string shortened(std::string_view text, std::size_t most);

}  // namespace herdc::utf8
