#include "compiler/support/base/utf8.h"

#include <utf8proc.h>

#include <algorithm>

namespace herdc::utf8 {
bool is_scalar(char32_t code_point) {
  return code_point <= 0x10FFFF && !(code_point >= 0xD800 && code_point <= 0xDFFF);
}

Decoded decode(std::string_view text, std::size_t at) {
  const auto* bytes = reinterpret_cast<const utf8proc_uint8_t*>(text.data() + at);
  if (*bytes < 0x80) return {*bytes, 1};
  utf8proc_int32_t code_point = 0;
  const auto size = utf8proc_iterate(bytes, static_cast<utf8proc_ssize_t>(text.size() - at), &code_point);
  return size > 0 ? Decoded{static_cast<char32_t>(code_point), static_cast<std::size_t>(size)} : Decoded{};
}

std::optional<std::size_t> first_invalid(std::string_view text) {
  for (std::size_t at = 0; at < text.size();) {
    if (static_cast<unsigned char>(text[at]) < 0x80) {
      ++at;
      continue;
    }
    const auto size = decode(text, at).size;
    if (size == 0) return at;
    at += size;
  }
  return std::nullopt;
}

void append(std::string& text, char32_t c) {
  utf8proc_uint8_t bytes[4];
  text.append(bytes, bytes + utf8proc_encode_char(static_cast<utf8proc_int32_t>(c), bytes));
}

bool is_safe_to_show(char32_t c) {
  if (c < 0x20 || (c >= 0x7F && c < 0xA0)) return false;
  const bool bidirectional = c == 0x061C || c == 0x200E || c == 0x200F || (c >= 0x202A && c <= 0x202E) ||
                             (c >= 0x2066 && c <= 0x2069);
  const bool separator = c == 0x2028 || c == 0x2029;
  return !bidirectional && !separator && c != 0xFEFF;
}

std::size_t length(std::string_view text) {
  std::size_t count = 0;
  for (std::size_t at = 0; at < text.size(); ++count) {
    const auto size = decode(text, at).size;
    at += size == 0 ? 1 : size;
  }
  return count;
}

Glyph glyph_at(std::string_view text, std::size_t at) {
  const auto [code_point, size] = decode(text, at);
  if (size <= 1) return {1, 1};
  return {size, static_cast<std::size_t>(utf8proc_charwidth(static_cast<utf8proc_int32_t>(code_point)))};
}

std::size_t width(std::string_view text) {
  std::size_t columns = 0;
  for (std::size_t at = 0; at < text.size();) {
    const auto glyph = glyph_at(text, at);
    at += glyph.size;
    columns += glyph.width;
  }
  return columns;
}

std::string_view fit(std::string_view text, std::size_t columns) {
  for (std::size_t at = 0; at < text.size();) {
    const auto glyph = glyph_at(text, at);
    if (glyph.width > columns) return text.substr(0, at);
    at += glyph.size;
    columns -= glyph.width;
  }
  return text;
}

std::string shortened(std::string_view text, std::size_t most) {
  if (length(text) <= most) return std::string(text);
  std::size_t end = 0;
  for (std::size_t kept = 1; kept < most; ++kept) end += std::max<std::size_t>(1, decode(text, end).size);
  return std::string(text.substr(0, end)).append("…");
}

}  // namespace herdc::utf8
