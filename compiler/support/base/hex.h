#pragma once

#include <charconv>
#include <optional>
#include <string>
#include <string_view>

namespace herdc {

/// Encodes each byte as two lowercase hexadecimal digits.
inline std::string to_hex(std::string_view bytes) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string text;
  for (const unsigned char byte : bytes) text += {digits[byte >> 4], digits[byte & 15]};
  return text;
}

/// Decodes pairs of hexadecimal digits. Returns std::nullopt if `text` contains anything else.
inline std::optional<std::string> from_hex(std::string_view text) {
  if (text.size() % 2 != 0) return std::nullopt;
  std::string bytes;
  for (; !text.empty(); text.remove_prefix(2)) {
    unsigned char byte = 0;
    const auto* end = text.data() + 2;
    if (std::from_chars(&text.front(), end, byte, 16).ptr != end) return std::nullopt;
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

}  // namespace herdc
