#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace herdc {

/// Splits `text` at each `separator`. Keeps empty parts, so the result is never empty.
std::vector<std::string> split(std::string_view text, std::string_view separator);
std::string join(const std::vector<std::string>& parts, std::string_view separator);
std::string replace_all(std::string_view text, std::string_view from, std::string_view to);
/// Returns `text` without leading and trailing bytes from `characters`. The result points into `text`.
std::string_view trim(std::string_view text, std::string_view characters = " \t");
/// Formats a count with its noun: "1 file", "2 files". `plural` defaults to `singular` followed by "s".
std::string count_noun(std::size_t count, std::string_view singular, std::string_view plural = {});
/// Escapes `&`, `<`, `>` and `"` for XML content and attribute values. Pass untrusted input through
/// `printable` first, because XML cannot represent control characters.
std::string escape_xml(std::string_view text);
/// Converts ASCII letters, regardless of the locale.
std::string to_lower(std::string_view text);
std::string to_upper(std::string_view text);
/// Formats a list for a message: "a, b and c".
std::string enumerate(const std::vector<std::string>& parts, std::string_view last_word = "and");
/// Escapes control characters, bidirectional overrides and invalid UTF-8, such as ESC to `\u{1b}`, so that
/// the result is safe for a terminal.
std::string printable(std::string_view text);

/// Compares strings with runs of digits ordered by value: ops9 < ops10. This is a total order.
bool natural_less(std::string_view left, std::string_view right);
struct NaturalLess {
  using is_transparent = void;
  bool operator()(std::string_view left, std::string_view right) const { return natural_less(left, right); }
};

/// Orders strings as `std::less` does. Most keys of a small map differ in their first byte, for which this
/// does not call `memcmp`.
struct BytewiseLess {
  using is_transparent = void;
  bool operator()(std::string_view left, std::string_view right) const {
    if (left.empty() || right.empty() || left.front() == right.front()) return left < right;
    return std::char_traits<char>::lt(left.front(), right.front());
  }
};

/// Returns whether `text` has one of `characters`. Unlike `find_first_of`, it searches with vector
/// instructions.
inline bool contains_any(std::string_view text, std::string_view characters) {
  return std::ranges::any_of(characters, [&](char c) { return text.find(c) != std::string_view::npos; });
}

inline bool is_digit(char c) {
  return c >= '0' && c <= '9';
}
inline bool is_lower(char c) {
  return c >= 'a' && c <= 'z';
}
inline bool is_upper(char c) {
  return c >= 'A' && c <= 'Z';
}
inline bool is_letter(char c) {
  return is_lower(c) || is_upper(c);
}

}  // namespace herdc
