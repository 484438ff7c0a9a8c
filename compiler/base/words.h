#pragma once

#include <algorithm>
#include <string_view>

/// Comparisons of short words: they are over sooner than memcmp is called.
namespace herdc {

constexpr bool same_word(std::string_view left, std::string_view right) {
  return left.size() == right.size() &&
         std::mismatch(left.begin(), left.end(), right.begin()).first == left.end();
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
