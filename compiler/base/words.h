#pragma once

#include <algorithm>
#include <cstring>
#include <string_view>

/// Comparisons of short words: they are over sooner than memcmp is called.
namespace herdc {

inline bool same_word(std::string_view left, std::string_view right) {
  const auto size = left.size();
  if (size != right.size()) return false;
  if (size < 4) return std::mismatch(left.begin(), left.end(), right.begin()).first == left.end();
  const auto same_four = [&](std::size_t at) {
    return std::memcmp(&left[at], &right[at], 4) == 0;
  };  // one instruction
  return same_four(0) && same_four(size - 4) && (size <= 8 || left == right);
}

/// By their bytes, as `<` of strings.
struct WordLess {
  using is_transparent = void;
  constexpr bool operator()(std::string_view left, std::string_view right) const {
    return std::lexicographical_compare(left.begin(), left.end(), right.begin(), right.end(),
                                        [](unsigned char l, unsigned char r) { return l < r; });
  }
};

}  // namespace herdc
