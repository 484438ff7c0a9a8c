#pragma once

#include <cstddef>
#include <string_view>

#include "compiler/base/utf8.h"

namespace herdc::dockerfile {

/// Returns the size in bytes of the whitespace character at `at`, or 0 if there is none.
/// Source: Go's `unicode.IsSpace`, which Docker uses to trim lines of Dockerfiles and ignore files.
inline std::size_t space_size(std::string_view text, std::size_t at) {
  if (at >= text.size()) return 0;
  if (static_cast<unsigned char>(text[at]) < 0x80)
    return text[at] == ' ' || (text[at] >= 9 && text[at] <= 13);
  const auto [c, size] = utf8::decode(text, at);
  const bool space = c == 0x85 || c == 0xA0 || c == 0x1680 || (c >= 0x2000 && c <= 0x200A) || c == 0x2028 ||
                     c == 0x2029 || c == 0x202F || c == 0x205F || c == 0x3000;
  return space ? size : 0;
}

}  // namespace herdc::dockerfile
